package faults

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// childVariable makes this test binary act as a controller from a source tree. Its value is the
// variant that serves as the patch set.
const childVariable = "VMREPLAY_EXPLORE_TEST_CHILD"

// TestServeController is the entry point of the child processes of the tests below.
func TestServeController(t *testing.T) {
	variant := os.Getenv(childVariable)
	if variant == "" {
		return
	}
	bubble.Serve(t, map[string]agent.Program{
		"web-controller": func(ctx context.Context, env *agent.Env) error { return web.Run(ctx, env, variant) },
	})
}

// childTree returns a Tree whose patch sets are the variants of the test controller web.
func childTree(t *testing.T) *Tree {
	t.Helper()
	remotes := map[string]*coordinator.Remote{}
	return &Tree{Flags: " --tree here", Runner: func(set string) (run.Runner, error) {
		if set == "broken" {
			return nil, fmt.Errorf("patch set %s does not compile", set)
		}
		if remotes[set] == nil {
			r := &coordinator.Remote{Command: func() *exec.Cmd {
				c := exec.Command(os.Args[0], "-test.run=^TestServeController$")
				c.Env = append(os.Environ(), childVariable+"="+set)
				return c
			}}
			t.Cleanup(r.Close)
			remotes[set] = r
		}
		return remotes[set].Run, nil
	}}
}

// A controller in child processes gives the same report as one in this process, for any number of
// workers. Killed workers leave no files behind.
func TestChildrenAreSearchedTheSame(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	t.Cleanup(func() { // runs after the cleanups registered below
		if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
			t.Errorf("want no files to be left, found %v, %v", left, err)
		}
	})
	o := Options{Budget: 30, Depth: 1}
	want := searched(t, "none", o)
	want.Flags = " --tree here"
	loaded, _ := open(t)
	for _, workers := range []int{0, 2} {
		p, err := NewPlayer(t, Setting{Scenario: loaded, Variant: "none", Seed: 1, Tree: childTree(t)})
		if err != nil {
			t.Fatal(err)
		}
		pool, err := NewPool(workers, p.Task(), workerProcess(childVariable+"=none"))
		if err != nil {
			t.Fatal(err)
		}
		r, err := NewSearch(p, append(p.Runner(), pool.Runner()...), o).Do(context.Background())
		pool.Close()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range p.generator().singleFaults(nil) {
			if _, reseeds := f.Effect.(fault.Chance); reseeds { // only a child process has this fault
				r.Skipped.Of--
			}
		}
		if diff := cmp.Diff(asJSON(t, want), asJSON(t, r)); diff != "" {
			t.Errorf("%d other processes (-in process +in children):\n%s", workers, diff)
		}
		if len(r.Findings) == 0 {
			t.Error("nothing was found")
		}
	}
}

// A patch set that does not compile is an error before the search starts.
func TestTreeThatDoesNotCompile(t *testing.T) {
	loaded, _ := open(t)
	_, err := NewPlayer(t, Setting{Scenario: loaded, Variant: "broken", Seed: 1, Tree: childTree(t)})
	if err == nil || !strings.Contains(err.Error(), "does not compile") {
		t.Errorf("error %v", err)
	}
}
