package checkout

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// An electionEngine answers the requests of the package election in fixtures/examples/tree, each after a
// millisecond, and logs every message from the program.
type electionEngine struct {
	log    strings.Builder
	winner string
	open   []protocol.Arrival
}

func (o *electionEngine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	if now == 0 && len(arrivals) == 0 && o.log.Len() == 0 {
		fmt.Fprintln(&o.log, "start")
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "election"}}}
	}
	for _, a := range arrivals {
		fmt.Fprintln(&o.log, now, a.Kind, a.ID, a.Method, a.Path, string(a.Body), a.Text)
		if a.Kind == protocol.Request {
			o.open = append(o.open, a)
		}
		if a.Method == http.MethodPut {
			o.winner = string(a.Body)
		}
	}
	if len(arrivals) > 0 || len(o.open) == 0 {
		return protocol.Turn{Until: now + time.Millisecond, Done: o.winner != "" || now > time.Minute}
	}
	next := o.open[0]
	o.open = o.open[1:]
	return protocol.Turn{Actions: []protocol.Action{{
		Kind: protocol.Respond, ID: next.ID, Status: 200, Body: []byte(`{"ada":true,"bob":true,"cleo":true,"dan":true,"eve":true}`),
	}}}
}

// TestPatchedRuntimeIsDeterministic builds the package election once, for all its cases.
func TestPatchedRuntimeIsDeterministic(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles client-go with the patched runtime")
	}
	s := open(t, Config{
		Tree:    Tree{Dir: "../../../../fixtures/examples/tree", Package: "./election"},
		Binding: "../../../../fixtures/examples/bindings/election_test.go.txt", Kinds: []string{None}, Cache: t.TempDir(),
	})
	if err := s.Build(s.Sets); err != nil || s.Warning != "" {
		t.Fatal(err, s.Warning)
	}
	t.Run("branches", func(t *testing.T) { testRunsReportBranches(t, s) })
	t.Run("tracing", func(t *testing.T) { testTracedRunsAreTheSame(t, s) })
	t.Run("seeds", func(t *testing.T) { testSeedsDecideRuns(t, s) })
}

// For a controller that uses every source of nondeterminism, runs with the same seed are identical
// in any process, and other seeds give other outcomes.
func testSeedsDecideRuns(t *testing.T, s *Subject) {
	runOnce := func(run func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report, o bubble.Options) *electionEngine {
		t.Helper()
		engine := &electionEngine{}
		if rep := run(func(time.Time) protocol.Engine { return engine }, o); !rep.Clean() || engine.winner == "" {
			t.Fatalf("the run did not end cleanly: %+v\n%s", rep, engine.log.String())
		}
		return engine
	}
	winners := map[string]bool{}
	for seed := range uint64(50) {
		o := bubble.Options{Seed: seed}
		first := runOnce(s.Runner(None), o)
		winners[first.winner] = true
		again := runOnce(s.Runner(None), o)
		if seed < 3 {
			again = runOnce(s.Alone(None), o)
		}
		if first.log.String() != again.log.String() {
			t.Fatalf("two runs of seed %d differ:\n%s\n%s", seed, first.log.String(), again.log.String())
		}
	}
	if len(winners) < 3 {
		t.Errorf("50 seeds have %d different outcomes, want 3 or more", len(winners))
	}
	usual := runOnce(s.Runner(None), bubble.Options{Seed: 1}).log.String()
	for purpose := range 3 {
		o := bubble.Options{Seed: 1}
		for changed := false; !changed; {
			if o.Chances[purpose]++; o.Chances[purpose] > 50 {
				t.Fatalf("no seed for randomness of kind %d changes the run", purpose)
			}
			changed = runOnce(s.Runner(None), o).log.String() != usual
		}
	}
}

// If a required patch of Go fails, a binding is still built and Warning says why. A main function is refused.
func TestUnsupportedGo(t *testing.T) {
	for want, change := range map[string]func(string) string{
		"required patch sql-stubs does not match":   buildtest.Replacing("OpenDB(", "OpenPool("),
		"required patch sql-stubs does not compile": buildtest.Replacing("OpenDB(c driver.Connector) *DB {", "OpenDB(connector driver.Connector) *DB { c := connector"),
	} {
		t.Run(want, func(t *testing.T) {
			t.Setenv("GOTOOLCHAIN", "local")
			t.Setenv("GOROOT", buildtest.ChangedGo(t, map[string]func(string) string{"src/database/sql/sql.go": change}))
			c := tiny(t)
			c.Kinds = []string{All}
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/db.go"), "package ctl\n\nimport _ \"database/sql\"\n")
			s := open(t, c)
			if err := s.Build(s.Sets); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(s.Warning, "runs may be nondeterministic") || !strings.Contains(s.Warning, want) || !strings.Contains(s.Warning, goruntime.TestedVersions) {
				t.Errorf("the warning is %q", s.Warning)
			}
			if got := reportedBy(t, s, All); got != "first second nothing" {
				t.Errorf("got %q", got)
			}

			s = open(t, emptyMain(t))
			err := s.Build(s.Sets)
			_, blamesTree := errors.AsType[*BuildError](err)
			if err == nil || blamesTree || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "GOTOOLCHAIN=go1.") {
				t.Errorf("for a main function, the error is %#v: %[1]v", err)
			}
		})
	}
}

func emptyMain(t *testing.T) Config {
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod, "main.go": "package main\n\nimport _ \"database/sql\"\n\nfunc main() {}\n"})
	return Config{Tree: Tree{Dir: dir, Package: "."}, Main: &agent.Pod{}, Kinds: []string{None}, Cache: t.TempDir()}
}

func TestMainNeedsPatchedRuntime(t *testing.T) {
	c := emptyMain(t)
	c.PlainGo = true
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), "--plain-go") {
		t.Errorf("with PlainGo: error %v", err)
	}
}
