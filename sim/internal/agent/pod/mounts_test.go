package pod

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// A program can write anywhere in its image and read back what it wrote, without changing the
// host's files.
func TestFilesOfAnImage(t *testing.T) {
	machine := t.TempDir()
	t.Chdir(machine)
	m := &mounts{private: t.TempDir(), hostPaths: map[string]string{"/etc/widgets": "/elsewhere"}}
	old := filepath.Join(machine, "old")
	if err := os.WriteFile(old, []byte("before"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"/no-such-folder/of/this/machine/settings.yaml", old, "relative", filepath.Join(machine, "new")} {
		f, err := os.OpenFile(m.path(useOpenWrite, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.WriteString(", and after"); err != nil {
			t.Error(err)
		}
		f.Close()
		want := ", and after"
		if name == old {
			want = "before, and after"
		}
		if text, err := os.ReadFile(m.path(useRead, name)); err != nil || string(text) != want {
			t.Errorf("%s: want %q, got %q, %v", name, want, text, err)
		}
	}
	if left, err := os.ReadDir(machine); err != nil || len(left) != 1 {
		t.Errorf("want the machine to have one file, found %v, %v", left, err)
	}
	if text, err := os.ReadFile(old); err != nil || string(text) != "before" {
		t.Errorf("want the machine's file as it was, found %q, %v", text, err)
	}
	for name, want := range map[string]string{"/dev/null": "/dev/null", "/etc/widgets/a": "/elsewhere/a", m.private + "/a": m.private + "/a"} {
		if got := m.path(useOpenWrite, name); got != want {
			t.Errorf("%s: want %s, got %s", name, want, got)
		}
	}
}

// Repository files in the image are readable, also by relative paths, and are never modified.
func TestRepositoryInAnImage(t *testing.T) {
	repository := t.TempDir()
	t.Chdir(repository)
	if err := os.WriteFile("widget.yaml", []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	m, err := mountPod(&agent.Pod{Image: map[string]string{"/app/templates/": "."}, Files: map[string]string{"/app/settings/a": "1"}, WorkingDir: "/app"})
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(m.root)
	read := func(name, want string) {
		t.Helper()
		if text, err := os.ReadFile(m.path(useRead, name)); err != nil || string(text) != want {
			t.Errorf("%s: want %q, got %q, %v", name, want, text, err)
		}
	}
	read("/app/templates/widget.yaml", "old")
	read("templates/widget.yaml", "old")
	read("settings/a", "1")
	absolute, err := filepath.Abs("templates/widget.yaml")
	if err != nil {
		t.Fatal(err)
	}
	read(absolute, "old")
	read("widget.yaml", "old") // exists only in the process's working directory
	if err := os.WriteFile(m.path(useOpenWrite, "templates/widget.yaml"), []byte("new"), 0o600); err != nil {
		t.Error(err)
	}
	read("/app/templates/widget.yaml", "new")
	read("templates/widget.yaml", "new")
	if text, err := os.ReadFile("widget.yaml"); err != nil || string(text) != "old" {
		t.Errorf("want the repository as it was, found %q, %v", text, err)
	}
}

// A certificate that is mounted with subPath is one file beside the image's others.
func TestCertificateAsASingleFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("widget.yaml", []byte("from the image"), 0o600); err != nil {
		t.Fatal(err)
	}
	m, err := mountPod(&agent.Pod{Image: map[string]string{"/app/": "."}, Certificates: []string{"/certs", "/folder/ca.crt"}, CertificateFiles: []string{"/app/ca.crt", "/app/apiserver.key"}})
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(m.root)
	read := func(name string) string {
		text, _ := os.ReadFile(m.path(useRead, name)) // a missing file is empty
		return string(text)
	}
	if got := read("/app/ca.crt"); got == "" || got != read("/certs/ca.crt") {
		t.Errorf("want the run's certificate, got %q", got)
	}
	if got, key := read("/app/widget.yaml"), read("/app/tls.key"); got != "from the image" || key != "" {
		t.Errorf("want the image's file and no key beside the certificate, got %q and %q", got, key)
	}
	if got := read("/app/apiserver.key"); got == "" || got != read("/certs/tls.key") {
		t.Errorf("want the run's key under another name, got %q", got)
	}
	if read("/folder/ca.crt/tls.key") == "" {
		t.Error("want a key in the folder that has the name of a certificate, found none")
	}
}

func TestCertificateFileWithAnotherName(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	if _, err := mountPod(&agent.Pod{CertificateFiles: []string{"/app/server.pem"}}); err == nil || !strings.Contains(err.Error(), `found "/app/server.pem"`) {
		t.Errorf("want an error that names the path, got %v", err)
	}
}
