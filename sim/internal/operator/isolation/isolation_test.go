package isolation

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

func TestAPodGetsNoOtherVariableOfTheShell(t *testing.T) {
	names := []string{"ALERT_URL", "GITHUB_TOKEN", "KUBECONFIG", "TZ", "ENABLE_WEBHOOKS", "XDG_CONFIG_HOME", "VMREPLAY_FLAG_PASSWORD", "VMREPLAY_OWN"}
	for _, name := range names {
		t.Setenv(name, "true")
	}
	env := NewView().Environ(append(os.Environ(), "VMREPLAY_OWN=true"))
	for _, name := range names {
		if got := slices.Contains(env, name+"=true"); got != (name == "VMREPLAY_OWN") {
			t.Errorf("want only what vmreplay has added, but whether the pod has %s is %t", name, got)
		}
	}
	if !slices.Contains(env, "PATH="+os.Getenv("PATH")) {
		t.Errorf("want PATH in %q", env)
	}
}

// A dot folder of the home is hidden unless the pod needs something in it, also through a link.
func TestHiddenFiles(t *testing.T) {
	home := testfiles.New(t, map[string]string{".kube/config": "", ".netrc": "", ".tools/bin/helm": "", ".work/operator/go.mod": "", "notes": "", "a.yaml": "", "b.yaml": ""})
	at := func(name string) string { return filepath.Join(home, name) }
	if err := os.Symlink(at(".work/operator"), at("checkout")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	t.Setenv("PATH", at(".tools/bin"))
	t.Setenv("XDG_CACHE_HOME", at("cache"))
	t.Setenv("KUBECONFIG", strings.Join([]string{at("a.yaml"), at("b.yaml"), os.DevNull, home}, ":"))
	v := NewView(at("checkout"))
	got := slices.DeleteFunc(slices.Clone(v.hidden), func(path string) bool { return !strings.HasPrefix(path, home) && path != os.DevNull })
	if diff := cmp.Diff([]string{at("a.yaml"), at("b.yaml"), at(".kube"), at(".netrc")}, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	env := v.Environ([]string{"KUBECONFIG=" + os.Getenv("KUBECONFIG"), "XDG_CACHE_HOME=" + at("cache"), "PATH=a"})
	if want := []string{"PATH=a", "HOME=" + podHome}; !slices.Equal(env[:2], want) {
		t.Errorf("want %q first, got %q", want, env)
	}
}

func TestMarkKeepsTheStricterValue(t *testing.T) {
	doc, err := yamledit.Parse([]byte("controllers: [{name: a}, {name: b, startedPrograms: refused}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	Isolated.Mark(doc.Root)
	const want = "controllers: [{name: a, startedPrograms: isolated}, {name: b, startedPrograms: refused}]\n"
	if got, err := doc.Bytes(); err != nil || string(got) != want {
		t.Errorf("want %q, got %q, %v", want, got, err)
	}
}

func TestWorkerInheritsThePolicy(t *testing.T) {
	name, value, _ := strings.Cut(Settings{Programs: Refused}.Variables()[0], "=")
	t.Setenv(name, value)
	if got := (Settings{Programs: Isolated}).Policy(); got != Refused {
		t.Errorf("want %q, got %q", Refused, got)
	}
}
