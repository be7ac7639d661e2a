package checkout

import (
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

var slowStarter = scenario.Controller{Name: "p", Type: scenario.TypeTree, Program: discover.ProgramName}

// restartedOnce runs testdata/slowstart, which exits and starts again. It returns what the program prints, and counts the starts that were copies.
func restartedOnce(t *testing.T, runner run.Runner, seed uint64) (log []string, copies int) {
	engine := &podEngine{restarts: 1}
	if report := runner(func(time.Time) protocol.Engine { return engine }, bubble.Options{Seed: seed}); !report.Clean() {
		t.Errorf("expected a clean run, found %+v", report)
	}
	for _, line := range engine.log {
		if strings.Contains(line, "is a copy: true") {
			copies++
		}
	}
	return slices.DeleteFunc(engine.log, func(line string) bool { return strings.Contains(line, "is a copy") }), copies
}

// TestCopiesOfASlowStart builds testdata/slowstart once, for all its cases.
func TestCopiesOfASlowStart(t *testing.T) {
	code, err := os.ReadFile("testdata/slowstart/main.go")
	if err != nil {
		t.Fatal(err)
	}
	tree := testfiles.New(t, map[string]string{"go.mod": "module operator.example\n\ngo 1.27\n", "main.go": string(code)})
	config := Config{Tree: Tree{Dir: tree, Package: "."}, Cache: t.TempDir()}
	operator := func(t *testing.T, behaviour string) *Subject {
		log := &isolation.UsageLog{}
		t.Cleanup(func() { log.Close() })
		config.Main = &agent.Pod{Env: map[string]string{"CASE": behaviour}}
		config.Isolation = isolation.Settings{Programs: isolation.Isolated, Log: log}
		s := open(t, config)
		if err := s.Build(s.Sets); err != nil {
			t.Fatal(err)
		}
		return s
	}
	compare := func(t *testing.T, s *Subject, seed uint64, wantCopies int) []string {
		forked, copies := restartedOnce(t, s.Runner(None, slowStarter), seed)
		fresh, freshCopies := restartedOnce(t, s.Alone(None, slowStarter), seed)
		if diff := cmp.Diff(fresh, forked); diff != "" {
			t.Errorf("seed %d (-fresh +forked):\n%s", seed, diff)
		}
		if copies != wantCopies || freshCopies != 0 {
			t.Errorf("expected %d copies, and none in a run alone, found %d and %d", wantCopies, copies, freshCopies)
		}
		return forked
	}
	expectLine := func(t *testing.T, log []string, want string) {
		if !strings.Contains(strings.Join(log, "\n"), want) {
			t.Errorf("expected %q, found %q", want, log)
		}
	}

	t.Run("runs side by side equal fresh ones", func(t *testing.T) {
		s := operator(t, "")
		var jobs sync.WaitGroup
		for seed := range uint64(3) {
			jobs.Go(func() { expectLine(t, compare(t, s, seed, 2), "from a locked thread") })
		}
		jobs.Wait()
	})
	t.Run("an exit keeps its status", func(t *testing.T) {
		expectLine(t, compare(t, operator(t, "exit"), 1, 1), "exit status 7")
	})
	t.Run("a shared descriptor prevents copies", func(t *testing.T) {
		compare(t, operator(t, "descriptor"), 1, 0)
	})
	t.Run("a write that bypasses package os reaches no later run", func(t *testing.T) {
		compare(t, operator(t, "raw write"), 1, 1)
	})
	if !allowsMounts(t) { // TestIsolation has the refusal of a program
		return
	}
	t.Run("a program sees the files of its copy", func(t *testing.T) {
		expectLine(t, compare(t, operator(t, "program"), 1, 2), "from main <nil>")
	})
	t.Run("everything dies with vmreplay", func(t *testing.T) {
		checkDeathWithParent(t, operator(t, "spin").remotes[None].Command())
	})
}
