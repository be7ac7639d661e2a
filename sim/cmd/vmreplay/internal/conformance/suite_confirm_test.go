//go:build conformance

package conformance

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// Each kind of fault takes effect on real envtest at the point that it has in the simulation. The suite asks for an
// existing cluster, and gets servers of its own.
func TestConfirmTheFindingOfASuite(t *testing.T) {
	t.Parallel()
	vmreplay := vmreplayUnderTest(t)
	temporary := t.TempDir()
	text, err := os.ReadFile("testdata/suite-finding.yaml")
	if err != nil {
		t.Fatal(err)
	}
	finding := filepath.Join(t.TempDir(), "finding.yaml") // outside any module, so that it is about the working directory's
	os.WriteFile(finding, text, 0o600)
	cmd := exec.Command(vmreplay, "confirm", "--timeline", finding)
	cmd.Dir, cmd.SysProcAttr = "../../../../../fixtures/examples/suite", proctree.DiesWithParent()
	cmd.Env = append(cmd.Environ(), "FIXED=watch", "USE_EXISTING_CLUSTER=true", "KUBECONFIG="+os.DevNull, "TMPDIR="+temporary)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("want exit code 1, got %v\n%s", err, out)
	}
	for _, pattern := range []string{
		`^confirmed on kube-apiserver v`,
		`control run, without faults: the test passes`,
		`the test fails at testdata/races/accounts_test.go:\d+, as in the finding`,
		`  applied: a reply that is \w+ late at test: create ServiceAccount #1`,
		`  applied: a delay of \w+ at test: create Secret #1`,
		`  applied: a delay of \S+ at controller: deliver Secret ADDED #1`,
		`never applied: a delay of \w+ at controller: delete ConfigMap #1`,
		`controller: create ConfigMap #1 .* connection reset by peer`,
		`passed: "An account publishes its region"`,
		`controller: update ServiceAccount #1 .* 409 Conflict`,
		`controller: update ServiceAccount #2 .* 500 Internal Server Error`,
	} {
		if !regexp.MustCompile("(?m)" + pattern).Match(out) {
			t.Errorf("nothing matches %s in\n%s", pattern, out)
		}
	}
	if n := bytes.Count(out, []byte("no longer applies")); n != 1 {
		t.Errorf("want the simulation to lack only the delete, got\n%s", out)
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("files are left: %v", left)
	}
	processes, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range processes {
		if line, _ := os.ReadFile(file); bytes.Contains(line, []byte(temporary)) {
			t.Errorf("a server is left: %q", line)
		}
	}
}
