package command

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

type workflowStep struct {
	ID, If, Uses, Run string
	Dir               string `json:"working-directory"`
	With              struct{ Path, Key string }
}

// printedSteps returns the steps of the workflow that init prints.
func printedSteps(t *testing.T, s *InitSetup) []workflowStep {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct{ Steps []workflowStep }
	}
	if err := yaml.Unmarshal([]byte(strings.Split(s.Instructions(), "\n\n")[1]), &workflow); err != nil {
		t.Fatal(err)
	}
	return workflow.Jobs["vmreplay"].Steps
}

func TestWorkflowSavesWhatItRestores(t *testing.T) {
	steps := printedSteps(t, &InitSetup{Dir: "it's: #1", GoMod: "it's: #1/go.mod", Version: "latest", Branches: "main"})
	var keys []string
	for i, restore := range steps {
		if !strings.HasPrefix(restore.Uses, "actions/cache/restore@") {
			continue
		}
		keys = append(keys, restore.With.Key)
		if !slices.ContainsFunc(steps[i:], func(save workflowStep) bool {
			return strings.HasPrefix(save.Uses, "actions/cache/save@") && save.With.Path == restore.With.Path && strings.Contains(save.With.Key, "steps."+restore.ID+".")
		}) {
			t.Errorf("no step saves %q under the key of %s", restore.With.Path, restore.ID)
		}
	}
	if len(keys) != 2 || !strings.Contains(keys[1], "hashFiles('it''s: #1/go.mod')") {
		t.Errorf("want a key for the program and one for the operator's go.mod, got %q", keys)
	}
}

func TestWorkflowSavesTheBuildAfterAFinding(t *testing.T) {
	for code, want := range []string{"built=true\n", "built=true\n", ""} {
		steps := printedSteps(t, &InitSetup{Diff: "check() { return $CODE; }; check", Dir: "op"})
		check, save := steps[len(steps)-2], steps[len(steps)-1]
		output := filepath.Join(t.TempDir(), "output")
		cmd := exec.Command("bash", "-ec", check.Run)
		cmd.Env = []string{"CODE=" + strconv.Itoa(code), "GITHUB_OUTPUT=" + output, "GITHUB_STEP_SUMMARY=" + os.DevNull}
		err := cmd.Run()
		if got, _ := os.ReadFile(output); cmd.ProcessState.ExitCode() != code || string(got) != want {
			t.Errorf("exit code %d: want the output %q, got %q and %v", code, want, got, err)
		}
		if check.Dir != "op" || !strings.Contains(save.If, "!cancelled() && steps."+check.ID+".outputs.built") {
			t.Errorf("want the check in op, and a save that depends on its output: %+v, %+v", check, save)
		}
	}
}

func TestWorkflowRunsOnTheDefaultBranch(t *testing.T) {
	dir := t.TempDir()
	unknown := defaultBranches(t.Context(), dir)
	if err := errors.Join(
		exec.Command("git", "init", dir).Run(),
		exec.Command("git", "-C", dir, "symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/trunk").Run(),
	); err != nil {
		t.Fatal(err)
	}
	if got := (&InitSetup{Branches: defaultBranches(t.Context(), dir)}).Instructions(); unknown != "main, master" || !strings.Contains(got, `push: {branches: ["trunk"]}`) {
		t.Errorf("got %q without a remote, and with one:\n%s", unknown, got)
	}
}

func TestTheCommandForSuites(t *testing.T) {
	for want, selections := range map[string][][]string{
		"vmreplay test -C op --suites ./...":                                                           nil,
		"vmreplay test -C op --suites --strict -tags slow ./...":                                       {{"-tags", "slow", "./..."}},
		"vmreplay test --suites --strict -- sh -c 'go test -C op ./...; go test -C op -tags slow ./a'": {{"./..."}, {"-tags", "slow", "./a"}},
	} {
		if got := testCommand("op", selections); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
