//go:build conformance

package conformance

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

const suiteModule = "example.com/suite"

// inSuiteFixture runs a command in fixtures/examples/suite, and returns its output.
func inSuiteFixture(tb testing.TB, folder string, command ...string) string {
	tb.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = filepath.Join("../../fixtures/examples/suite", folder)
	cmd.Env = append(cmd.Environ(), "KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m", "KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=1m",
		"TEST_ASSET_KUBE_APISERVER="+launcher(tb, "kube-apiserver"), "TEST_ASSET_ETCD="+launcher(tb, "etcd"))
	cmd.SysProcAttr = proctree.DiesWithParent()
	out, err := cmd.CombinedOutput()
	if err != nil {
		tb.Fatalf("%q: %v\n%s", command, err, out)
	}
	return string(out)
}

// ownRequirements returns a go.mod that gives a fixture's module the libraries of vmreplay, which are compiled already.
func ownRequirements(tb testing.TB, module string) string {
	dir := tb.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			tb.Fatal(err)
		}
		os.WriteFile(filepath.Join(dir, name), bytes.Replace(text, []byte("module github.com/vmreplay/vmreplay"), []byte("module "+module), 1), 0o600)
	}
	return filepath.Join(dir, "go.mod")
}

// The suites with which sim/cmd/vmreplay tests `vmreplay test` also pass under plain go test on real envtest.
func TestSuiteFixtureOnRealEnvtest(t *testing.T) {
	t.Parallel()
	out := inSuiteFixture(t, ".", "go", "test", "-modfile="+ownRequirements(t, suiteModule), "-vet=off", "-ldflags=-s -w", "-count=1", "./controller", "./features")
	if strings.Count(out, "ok  \t") != 2 {
		t.Errorf("want two packages to pass, got\n%s", out)
	}
}
