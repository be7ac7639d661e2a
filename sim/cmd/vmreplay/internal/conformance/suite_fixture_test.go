//go:build conformance

package conformance

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

const suiteModule = "example.com/suite"

// suiteFixtureCommand returns a command in a folder of suiteFixture, for which envtest starts the real servers.
func suiteFixtureCommand(tb testing.TB, folder string, command []string) *exec.Cmd {
	tb.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = filepath.Join(suiteFixture, folder)
	cmd.Env = append(cmd.Environ(), "KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m", "KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=1m",
		"TEST_ASSET_KUBE_APISERVER="+launcher(tb, "kube-apiserver"), "TEST_ASSET_ETCD="+launcher(tb, "etcd"),
		"USE_EXISTING_CLUSTER=false", "KUBECONFIG="+os.DevNull)
	cmd.SysProcAttr = proctree.DiesWithParent()
	return cmd
}

// inSuiteFixture runs a command in fixtures/examples/suite, and returns its output.
func inSuiteFixture(tb testing.TB, folder string, command ...string) string {
	tb.Helper()
	out, err := suiteFixtureCommand(tb, folder, command).CombinedOutput()
	if err != nil {
		tb.Fatalf("%q: %v\n%s", command, err, out)
	}
	return string(out)
}

// ownRequirements returns a go.mod that gives a fixture's module the libraries of vmreplay, which are compiled already.
func ownRequirements(tb testing.TB, module string) string {
	dir := tb.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("../../../../..", name))
		if err != nil {
			tb.Fatal(err)
		}
		os.WriteFile(filepath.Join(dir, name), bytes.Replace(text, []byte("module github.com/vmreplay/vmreplay"), []byte("module "+module), 1), 0o600)
	}
	return filepath.Join(dir, "go.mod")
}

// Each test of the fixtures has the verdict of realFixtures under stock Go on real envtest.
func TestFixturesOnRealEnvtest(t *testing.T) {
	t.Parallel()
	for _, f := range realFixtures {
		tests := f.selected(t, *allScenarios)
		if len(tests) == 0 {
			continue
		}
		t.Run(filepath.Base(f.folder), func(t *testing.T) {
			binary := filepath.Join(t.TempDir(), "fixture.test")
			inSuiteFixture(t, f.folder, "go", "test", "-modfile="+ownRequirements(t, suiteModule), "-mod=mod", "-vet=off", "-ldflags=-s -w", "-c", "-o", binary)
			together := slices.DeleteFunc(slices.Clone(tests), func(name string) bool { return slices.Contains(f.alone, name) })
			f.expectVerdicts(t, binary, together)
			for _, name := range tests {
				if slices.Contains(f.alone, name) {
					f.expectVerdicts(t, binary, []string{name})
				}
			}
		})
	}
}

// expectVerdicts runs some tests in one process.
func (f realFixture) expectVerdicts(t *testing.T, binary string, tests []string) {
	t.Helper()
	command := slices.Concat([]string{binary, "-test.v", "-test.timeout=20m", "-test.run=^(" + strings.Join(tests, "|") + ")$"}, f.args)
	cmd := suiteFixtureCommand(t, f.folder, command)
	// The launchers lead to the servers, and a test of the folder of assets needs this variable to be absent.
	cmd.Env = slices.DeleteFunc(cmd.Env, func(variable string) bool { return strings.HasPrefix(variable, "KUBEBUILDER_ASSETS=") })
	scratch := t.TempDir()
	for _, variable := range f.env {
		cmd.Env = append(cmd.Env, strings.ReplaceAll(variable, scratchFolder, scratch))
	}
	out, err := cmd.CombinedOutput()
	var wrong []string
	expectsFailure := false
	for _, name := range tests {
		want := "--- PASS: " + name
		if slices.Contains(f.failing, name) {
			want = "--- FAIL: " + name
			expectsFailure = true
		}
		if !bytes.Contains(out, []byte("\n"+want+" (")) {
			wrong = append(wrong, want)
		}
	}
	if wrong != nil || expectsFailure != (err != nil) {
		t.Errorf("the binary has ended with the error %v, and its output lacks %q:\n%s", err, wrong, out)
	}
}
