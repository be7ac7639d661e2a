//go:build conformance

package conformance

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The suites with which sim/cmd/vmreplay tests `vmreplay test` also pass under plain go test on real envtest.
func TestSuiteFixtureOnRealEnvtest(t *testing.T) {
	t.Parallel()
	// With vmreplay's own requirements, the libraries are compiled already.
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		os.WriteFile(filepath.Join(dir, name), bytes.Replace(text, []byte("module github.com/vmreplay/vmreplay"), []byte("module example.com/suite"), 1), 0o600)
	}
	cmd := exec.Command("go", "test", "-modfile="+filepath.Join(dir, "go.mod"), "-vet=off", "-ldflags=-s -w", "-count=1", "./controller", "./features")
	cmd.Dir = "../../fixtures/suite"
	cmd.Env = append(cmd.Environ(), "KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m", "KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=1m")
	if out, err := cmd.CombinedOutput(); err != nil || strings.Count(string(out), "ok  \t") != 2 {
		t.Errorf("%v\n%s", err, out)
	}
}
