package finding

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The runs of a search do not record the path through the code. Only the run of the diagnosis ties the marked line to a key.
func TestASearchedFailureNamesTheKeyThatTheMarkedLineDrops(t *testing.T) {
	late := engine.Point{Process: "operator", Verb: engine.VerbDeliver, Kind: "Pod", Object: "default/target", Detail: engine.Added, N: 1}
	run := func(ok bool, ran ...engine.Ran) *run.Result {
		trace := &engine.Trace{Steps: []engine.Step{{Point: late, At: time.Second}}, Ran: ran, End: time.Minute}
		for _, n := range []engine.Note{{Op: protocol.QueueAdd}, {Op: protocol.QueueGet, Text: "main"}, {Op: protocol.QueueDone}} {
			n.Process, n.Source, n.Key = "operator", "migrations", "default/move"
			trace.Notes = append(trace.Notes, n)
		}
		scenario := &scenario.Scenario{Controllers: []scenario.Controller{{Name: "operator"}}}
		return &run.Result{Scenario: &run.LoadedScenario{Scenario: scenario}, Trace: trace, Checks: []check.Result{{Name: "moved", OK: ok, At: time.Minute}}}
	}
	f := New(&Evidence{
		Run:      run(false),
		Searched: &Searched{Schedule: fault.Schedule{{Point: late.String(), Delay: time.Second}}, Nearest: cause.New(run(true), nil)},
		Diagnosis: &cause.Diagnosis{
			Run:  run(false, engine.Ran{Path: []*engine.Waypoint{{File: "move.go", Function: "handle"}}}),
			Mark: cause.Mark{File: "move.go", Function: "handle", Act: cause.Skips},
		},
	})
	if got := strings.Join(f.Account.Conduct, "\n"); !strings.Contains(got, "default/move") || !strings.Contains(got, "the new Pod target") {
		t.Errorf("want the dropped key and the late event, got %q", got)
	}
}

func TestAPanicWithAMistakeKeepsItsReleasedIDs(t *testing.T) {
	now, former := cause.Mistake{Class: ids.Panics, Where: "c probe"}, cause.Mistake{Class: ids.Panics, Where: "c main"}
	for released, d := range map[string]*cause.Diagnosis{"ca94ded9": {Mistake: now}, former.ID(): {Mistake: now, Former: former}} {
		f := &Finding{ID: "ca94ded9"}
		f.Diagnosis = d
		if f.NameAfterMistake(); f.ID != now.ID() || !slices.Contains(f.FormerIDs, released) {
			t.Errorf("want %s, formerly %s, got %s, formerly %v", now.ID(), released, f.ID, f.FormerIDs)
		}
	}
}
