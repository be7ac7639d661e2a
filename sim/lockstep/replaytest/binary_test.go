package replaytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeGo makes a fake go command the only program on the PATH. `go list` prints version, and
// `go run` executes the shell command run.
func fakeGo(t *testing.T, version, run string) {
	t.Helper()
	dir := t.TempDir()
	script := "#!/bin/sh\nif [ \"$1\" = list ]; then echo " + version + "; else " + run + "; fi\n"
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	t.Setenv("VMREPLAY", "")
}

func TestFindBinaryBuildsTheMatchingVersion(t *testing.T) {
	fakeGo(t, "v1.2.3", `echo "$4" >"$5"`)
	var notices strings.Builder
	path, err := findBinary(t.Context(), t.TempDir(), &notices)
	if err != nil {
		t.Fatal(err)
	}
	if built, _ := os.ReadFile(path); string(built) != commandPath+"@v1.2.3\n" {
		t.Errorf("built %q, want version v1.2.3 of the command", built)
	}
	if !strings.Contains(notices.String(), "uses the network") {
		t.Errorf("the notice does not mention the network: %q", notices.String())
	}
}

func TestFindBinaryPrefersTheEnvironment(t *testing.T) {
	fakeGo(t, "v1.2.3", "exit 1")
	t.Setenv("VMREPLAY", "/opt/vmreplay")
	var notices strings.Builder
	if path, err := findBinary(t.Context(), t.TempDir(), &notices); path != "/opt/vmreplay" || err != nil || notices.Len() > 0 {
		t.Errorf("got %q, %v and the notice %q; want the value of VMREPLAY and no notice", path, err, notices.String())
	}
}

func TestFindBinaryErrors(t *testing.T) {
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ name, version, run, timeout, want string }{
		// The message depends on whether go list or go run is interrupted; both give the advice.
		{"the download hangs", "v1.2.3", "exec " + sleep + " 3600", "200ms", installAdvice},
		{"the download fails", "v1.2.3", "echo no route >&2; exit 1", "", "no route"},
		{"a local copy", "v0.0.0", "exit 0", "", "local copy"},
		{"an invalid timeout", "v1.2.3", "exit 0", "soon", `expected a duration such as 45m, found "soon"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			fakeGo(t, test.version, test.run)
			t.Setenv(envInstallTimeout, test.timeout)
			if _, err := findBinary(t.Context(), t.TempDir(), &strings.Builder{}); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got the error %v, want one with %q", err, test.want)
			}
		})
	}
}
