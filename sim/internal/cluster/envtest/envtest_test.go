package envtest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCustomFlags(t *testing.T) {
	f := parseFlags([]string{
		"--secure-port=1234", "--cert-dir", "/tmp/a b", "--allow-privileged=true", "",
		"--disable-admission-plugins=ServiceAccount", "--disable-admission-plugins=ResourceQuota", "--profiling", "--feature-gates=A=true",
	})
	if f["cert-dir"] != "/tmp/a b" || f["feature-gates"] != "A=true" {
		t.Errorf("parsed %v", f)
	}
	if diff := cmp.Diff([]string{"disable-admission-plugins", "feature-gates", "profiling"}, f.custom()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestScriptsPassArgumentsUnchanged(t *testing.T) {
	a := Assets(t.TempDir())
	if err := a.Write([]string{"printf", "[%s]", "it's $HOME", "a\nb"}); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(a.path(Etcd), "--data-dir=a b").Output()
	if want := "[it's $HOME][a\nb][etcd][--][--data-dir=a b]"; err != nil || string(out) != want {
		t.Errorf("got %q, %v; want %q", out, err, want)
	}
}

func TestServerExitsWhenAssetsAreRemoved(t *testing.T) {
	removed := Assets(filepath.Join(t.TempDir(), "removed"))
	if err := removed.RunEtcd(t.Context(), []string{"--listen-client-urls=http://127.0.0.1:0"}); err != nil {
		t.Error(err)
	}
}

func TestInvalidFlags(t *testing.T) {
	a := Assets(t.TempDir())
	for want, err := range map[string]error{
		"expected one URL":            a.RunEtcd(t.Context(), nil),
		"expected a loopback address": a.RunEtcd(t.Context(), []string{"--listen-client-urls=http://:0"}),
		"--cert-dir: expected":        a.RunAPIServer(t.Context(), []string{"--cert-dir=" + t.TempDir()}, nil),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	}
}
