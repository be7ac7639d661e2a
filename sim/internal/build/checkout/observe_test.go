package checkout

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// observedBinding calls First where statement coverage would miss it. Second is called before any run.
const observedBinding = `package ctl

import (
	"context"
	"sync"
	"syscall"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func init() { Second() }

var once = sync.OnceValue(func() string { return call() })
var call func() string

func program(before, after func()) lockstep.Program {
	return func(ctx context.Context, env *lockstep.Env) error {
		before()
		env.Note("tiny", "started", "", "")
		<-ctx.Done()
		after()
		return nil
	}
}

func TestBinding(t *testing.T) {
	call = First
	nothing := func() {}
	lockstep.Serve(t, map[string]lockstep.Program{
		"never":    program(nothing, nothing),
		"once":     program(func() { once() }, nothing),
		"shutdown": program(nothing, func() { First() }),
		"crash":    program(func() { First(); syscall.Exit(7) }, nothing),
	})
}
`

// buildAll builds only the set of all patches.
func buildAll(t *testing.T, c Config) *Subject {
	t.Helper()
	s := open(t, c)
	if err := s.Build(s.Sets[len(s.Sets)-1:]); err != nil {
		t.Fatal(err)
	}
	return s
}

func observe(s *Subject, program string) (sameRuns []string) {
	return s.Observe(program, All, func(observed *Subject) {
		run := observed.Runner(All, scenario.Controller{Name: "p", Program: program, Type: scenario.TypeTree})
		run(func(time.Time) protocol.Engine { return &noteEngine{} }, bubble.Options{})
	})
}

func TestObserveSeesTheWholeLifeOfAProcess(t *testing.T) {
	c := tiny(t)
	testfiles.Write(t, c.Binding, observedBinding)
	s := buildAll(t, c)
	for range 2 {
		for _, program := range []string{"once", "once", "shutdown", "crash"} {
			if got := observe(s, program); got != nil {
				t.Errorf("%s: the run stands for %v, want no other set", program, got)
			}
		}
		if got := observe(s, "never"); !slices.Equal(got, []string{"only-say-second"}) {
			t.Errorf("the run stands for %v, want only the set without the first patch", got)
		}
	}
	if got := s.explainInert(0); !strings.Contains(got, "ran in crash, once, shutdown,") {
		t.Errorf("want the scenarios that have reached the patch, got %q", got)
	}
}

func TestOnlyFilesOfTheBuildSeparatePatchSets(t *testing.T) {
	c := tiny(t)
	patches := t.TempDir()
	c.Patches = filepath.Join(patches, "*.diff")
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/embed.go"), "package ctl\n\nimport _ \"embed\"\n\n//go:embed embedded.txt\nvar Text string\n")
	for _, name := range []string{"embedded", "notes"} {
		path := "ctl/" + name + ".txt"
		testfiles.Write(t, filepath.Join(c.Tree.Dir, path), "old\n")
		testfiles.Write(t, filepath.Join(patches, name+".diff"), fmt.Sprintf("--- a/%s\n+++ b/%[1]s\n@@ -1 +1 @@\n-old\n+new\n", path))
	}
	s := buildAll(t, c)
	if err := s.Build(s.Sets); err != nil || s.Built != 2 {
		t.Errorf("error %v, %d binaries were built for four sets, want 2", err, s.Built)
	}
	if got := observe(s, "p"); !slices.Equal(got, []string{"only-embedded"}) {
		t.Errorf("the run stands for %v, want only the set with the same embedded file", got)
	}
	for patch, want := range []string{"it changes the file embedded.txt", "no code that is compiled"} {
		if got := s.explainInert(patch); !strings.Contains(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
