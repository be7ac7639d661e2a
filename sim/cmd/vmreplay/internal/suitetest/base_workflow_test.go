package suitetest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// runStep runs a script of the workflow that init has written, with a shorter night. The base is that of a pull request.
func (c gatedRepository) runStep(name, temp string) testRun {
	c.t.Helper()
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Name, Run string
				Dir       string `json:"working-directory"`
			}
		}
	}
	if err := yaml.Unmarshal([]byte(contentOf(c.t, filepath.Join(c.root, ".github/workflows/vmreplay-op.yaml"))), &workflow); err != nil {
		c.t.Fatal(err)
	}
	for _, step := range workflow.Jobs["vmreplay"].Steps {
		if step.Name != name {
			continue
		}
		script := strings.Replace(step.Run, "--for 15m", "--for 2s", 1)
		cmd := exec.Command("bash", "-eo", "pipefail", "-c", `vmreplay() { "$PROGRAM" "$@"; }; `+script)
		cmd.Dir = filepath.Join(c.root, step.Dir)
		cmd.Env = append(cmd.Environ(), "PROGRAM="+binary, "BASE=HEAD^", "MAKEFLAGS=", "RUNNER_TEMP="+temp, "XDG_CACHE_HOME="+temp+"/cache",
			"GITHUB_STEP_SUMMARY="+temp+"/summary.md", "GITHUB_OUTPUT="+temp+"/output")
		return testRun{cmd, c.t}
	}
	c.t.Fatalf("expected the step %q", name)
	return testRun{}
}

// pullRequest merges the branch change into main, and returns the shallow clone that the workflow asks for.
func (c gatedRepository) pullRequest() gatedRepository {
	c.git("switch", "--force-create", "merge", "main")
	c.git("merge", "--no-ff", "--no-edit", "change")
	clone := gatedRepository{c.t, c.t.TempDir()}
	clone.git("clone", "--depth=2", "file://"+c.root, ".")
	c.git("switch", "change")
	return clone
}

// newRunner returns the temporary folder of a runner, which has its own cache of vmreplay and shares that of Go.
func newRunner(t *testing.T) string {
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(string(goCache)))
	return t.TempDir()
}

func TestTheWorkflowLeadsFromARedPullRequestToAGreenOne(t *testing.T) {
	const gate = "Races that the pull request adds"
	c, runner := storeRepository(t), newRunner(t)
	vmreplay(t, c.module(), "init").expect(exitOK, "The command passes in a fresh copy") // without a main function, --suites is implied
	c.commit()
	c.git("switch", "--create", "change")
	c.edit("store/store.go", soundNow, racyNow)
	c.commit()

	red := c.pullRequest()
	red.runStep("Envtest suites", runner).expect(exitOK)
	red.runStep(gate, runner).expect(exitFailed, `^::error file=op/store/store(_test)?\.go,line=\d\d,col=\d+,title=\./store%2C \w{8}%3A`)
	if summary := contentOf(t, filepath.Join(runner, "summary.md")); !strings.HasPrefix(summary, "1 new, ") {
		t.Errorf("expected one new finding in the summary, found\n%s", summary)
	}
	red.runStep("Collect the findings", runner).expect(exitOK)
	uploaded, _ := filepath.Glob(filepath.Join(runner, "findings/*.yaml"))
	if len(uploaded) != 1 {
		t.Fatalf("expected one file to upload, found %q", uploaded)
	}
	vmreplay(t, c.module(), "test", "--replay", uploaded[0]).expect(exitFailed, "Now has added nothing")

	// A merge queue that rebases puts several commits on its base, and the last one here changes no code.
	c.edit("README.md", "words", "more words")
	c.commit()
	queue := gatedRepository{t, t.TempDir()}
	queue.git("clone", c.root, ".")
	queue.runStep(gate, runner).with("BASE="+strings.TrimSpace(c.git("rev-parse", "main"))).expect(exitFailed, `new.* "TestNow" fails`)

	c.edit("store/store.go", racyNow, soundNow)
	c.edit("README.md", "more words", "words")
	c.commit()
	c.pullRequest().runStep(gate, runner).expect(exitOK, "The change is empty")

	c.edit("store/store.go", soundNow, "s.add(name)")
	c.commit()
	green := c.pullRequest()
	green.runStep(gate, runner).expect(exitOK)

	_, _ = green.runStep("Races in all tests", runner).Output() // a loaded machine may find nothing in so short a time
	if memories, _ := filepath.Glob(filepath.Join(runner, "cache/vmreplay/searches/*/*.json")); len(memories) != 1 {
		t.Errorf("expected the night to leave one memory, found %q", memories)
	}
}
