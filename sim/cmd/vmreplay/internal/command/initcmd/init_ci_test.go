package initcmd

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/initcmd/testtarget"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
)

type workflowStep struct {
	ID, If, Uses, Run string
	Dir               string `json:"working-directory"`
	Env               map[string]string
	With              struct {
		Path, Key, Submodules string
		Depth                 any `json:"fetch-depth"`
	}
}

// workflowSteps returns the steps of the workflow that init writes.
func workflowSteps(t *testing.T, s *InitSetup) []workflowStep {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct{ Steps []workflowStep }
	}
	if err := yaml.Unmarshal([]byte(s.fill(workflowText)), &workflow); err != nil {
		t.Fatal(err)
	}
	return workflow.Jobs["vmreplay"].Steps
}

func TestWorkflowSavesWhatItRestores(t *testing.T) {
	steps := workflowSteps(t, &InitSetup{Gate: "gate", Dir: "it's: #1", GoMod: "it's: #1/go.mod", Version: "latest", Branches: "main"})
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
	if len(keys) != 3 || !strings.Contains(keys[1], "hashFiles('it''s: #1/go.mod')") {
		t.Errorf("want keys for the program, for the operator's go.mod and for the searches, got %q", keys)
	}
}

func TestWorkflowSavesTheBuildAfterAFinding(t *testing.T) {
	const last = "check() { return $CODE; }; check"
	t.Run("with an operator", func(t *testing.T) { checkSavesTheBuild(t, &InitSetup{Diff: last, Dir: "op"}, "built=true\n") })
	t.Run("with only suites", func(t *testing.T) { checkSavesTheBuild(t, &InitSetup{Test: last, HasSuites: true, Dir: "op"}, "") })
}

func checkSavesTheBuild(t *testing.T, s *InitSetup, withoutVerdict string) {
	for code, want := range []string{"built=true\n", "built=true\n", "", withoutVerdict} {
		steps := workflowSteps(t, s)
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

func TestOnlyTheNightSavesTheMemoryThatAPullRequestReads(t *testing.T) {
	steps := workflowSteps(t, &InitSetup{Gate: "vmreplay test --suites ./...", Dir: "."})
	restore := slices.IndexFunc(steps, func(s workflowStep) bool { return s.ID == "searches" })
	gate := slices.IndexFunc(steps, func(s workflowStep) bool { return strings.Contains(s.Run, "--base") })
	save := slices.IndexFunc(steps, func(s workflowStep) bool { return strings.Contains(s.With.Key, "steps.searches.") })
	if restore > gate || steps[restore].If != "github.event_name != 'push'" {
		t.Errorf("expected the memory before the gate, found %+v", steps[restore])
	}
	if !strings.Contains(steps[save].If, "&& github.event_name == 'schedule' &&") {
		t.Errorf("expected only the night to save, found %+v", steps[save])
	}
}

func TestWorkflowServesAMergeQueueAndSubmodules(t *testing.T) {
	for _, s := range []*InitSetup{{Gate: "gate"}, {Diff: "diff"}} {
		if text := s.fill(workflowText); !strings.Contains(text, "\n  merge_group: ") {
			t.Errorf("expected the event merge_group in\n%s", text)
		}
		s.HasSubmodules = true
		if checkout := workflowSteps(t, s)[0].With; checkout.Submodules != "recursive" || checkout.Depth != 0.0 {
			t.Errorf("expected the submodules with their history, found %+v", checkout)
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
	if got := (&InitSetup{Branches: defaultBranches(t.Context(), dir)}).fill(workflowText); unknown != "main, master" || !strings.Contains(got, `push: {branches: ["trunk"]}`) {
		t.Errorf("got %q without a remote, and with one:\n%s", unknown, got)
	}
}

func TestTheCommandForSuites(t *testing.T) {
	for want, selections := range map[string][][]string{
		"vmreplay test -C op --suites --strict ./...":                                                  nil,
		"vmreplay test -C op --suites --strict -tags slow ./...":                                       {{"-tags", "slow", "./..."}},
		"vmreplay test --suites --strict -- sh -c 'go test -C op ./...; go test -C op -tags slow ./a'": {{"./..."}, {"-tags", "slow", "./a"}},
	} {
		if got := commandFor("op", testtarget.TargetChoice{}, selections).line("--strict"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for want, leftOut := range map[string][]*inventory.TestBinary{
		"vmreplay test --suites -- make -C op unit": nil,
		"vmreplay test --suites -- sh -c 'make -C op unit && go test -C op ./a ./c && go test -C op -tags slow ./b'": {
			{Dir: "a"}, {Dir: "b", Tags: []string{"slow"}}, {Dir: "c"},
		},
	} {
		choice := testtarget.TargetChoice{Targets: []string{"unit"}, LeftOut: leftOut}
		if got := commandFor("op", choice, [][]string{{"./..."}}).line(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestWorkflowRespectsTheUsersFiles(t *testing.T) {
	root := t.TempDir()
	write := func(dir, test string) (own, text string) {
		s := &InitSetup{root: root, Dir: dir, Test: test}
		if err := s.WriteWorkflow(); err != nil {
			t.Fatal(err)
		}
		content, _ := os.ReadFile(filepath.Join(root, s.WorkflowFile()))
		return s.OwnWorkflow, string(content)
	}
	save := func(name, text string) {
		if err := os.WriteFile(filepath.Join(root, workflowFolder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(".", "first-command")
	save("lint.yaml", "run: make lint")
	_, updated := write(".", "second-command")
	if !strings.Contains(updated, "second-command") {
		t.Errorf("want an updated workflow, got\n%s", updated)
	}
	save("vmreplay.yaml", updated+"# mine\n")
	if own, text := write(".", "third-command"); own != ".github/workflows/vmreplay.yaml" || text != updated+"# mine\n" {
		t.Errorf("want the edited workflow kept and named, got %q and\n%s", own, text)
	}
	if own, text := write("operators/a", "other-command"); own != "" || !strings.Contains(text, "other-command") {
		t.Errorf("want a second workflow for another operator, got %q and\n%s", own, text)
	}
	save("tests.yml", "run: vmreplay test ./...")
	if own, text := write("operators/b", "last-command"); own != ".github/workflows/tests.yml" || text != "" {
		t.Errorf("want no workflow beside the user's own, got %q and\n%s", own, text)
	}
}

// The step that allows user namespaces depends on the runner's system, so only the one that vmreplay's own CI uses is known
// to work.
func TestWorkflowRunsOnTheTestedRunner(t *testing.T) {
	own, err := os.ReadFile("../../../../../../.github/workflows/ci.yaml")
	if err != nil {
		t.Fatal(err)
	}
	runsOn := regexp.MustCompile(`runs-on: .*`)
	if got, want := runsOn.FindString(workflowText), runsOn.Find(own); got != string(want) || strings.Contains(got, "latest") {
		t.Errorf("got %q, want %q with a fixed version", got, want)
	}
}
