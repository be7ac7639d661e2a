package setup_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const (
	sample = "{apiVersion: example.com/v1, kind: Site, metadata: {name: one, namespace: default}}"
	// guessedHost has a guessed stub. Nothing answers for any other host.
	guessedHost = "guessed"
	file        = "site.go"
)

func setting() doubt.SampleSetting {
	return doubt.SampleSetting{
		Operator: &discover.Operator{},
		Sample:   &discover.Sample{RepositoryObject: objects.Parse("", []byte(sample))[0]},
		Guesses:  &setup.Guesses{All: []setup.Guess{{Stub: run.Advice{Kind: run.UnansweredHost, Subject: guessedHost}}}},
	}
}

// A recorder builds a run from its text.
type recorder struct {
	t       *testing.T
	run     *run.Result
	objects map[engine.Ref]map[string]any
	caller  string
}

// record returns the run that some events describe. They are separated by "|", and each is one of:
//
//	at DURATION                the clock advances
//	PROCESS KIND NAME FIELDS   a write, which merges the fields into the object
//	PROCESS deletes KIND NAME
//	sees KIND                  the operator gets a watch event
//	GET HOST, POST HOST        the operator sends a call
//	log CONTAINER              the operator reads a log that no stub provides
//	from FUNCTION              the later requests come from another function than Reconcile
//	error                      the operator logs an error
//	panics                     a library recovers a panic of the operator
//	enters FUNCTION LINE, returns FUNCTION LINE
func record(t *testing.T, events ...string) *run.Result {
	t.Helper()
	scenario := &scenario.Scenario{Expect: []check.Check{
		{Name: "flapping-ends", Demand: &check.FlappingEnds{}},
		{Name: "same-end", Demand: &check.Ends{}},
	}}
	rec := &recorder{t, &run.Result{Scenario: &run.LoadedScenario{Scenario: scenario}, Trace: &engine.Trace{}}, map[engine.Ref]map[string]any{}, "Reconcile"}
	for event := range strings.SplitSeq(strings.Join(events, "|"), "|") {
		rec.add(strings.SplitN(strings.TrimSpace(event), " ", 4))
	}
	return rec.run
}

func (rec *recorder) add(words []string) {
	trace, operator := rec.run.Trace, discover.ProgramName
	switch words[0] {
	case "":
	case "at":
		at, err := time.ParseDuration(words[1])
		if err != nil {
			rec.t.Fatal(err)
		}
		trace.End = at
	case "from":
		rec.caller = words[1]
	case "sees":
		rec.step(engine.Point{Process: operator, Verb: engine.VerbDeliver, Kind: words[1]}, engine.OutcomeDelivered)
	case "GET", "POST":
		outcome := "200"
		if words[1] != guessedHost {
			outcome = protocol.Refused
			rec.lacks(run.UnansweredHost, words[1])
		}
		rec.step(engine.Point{Process: operator, Verb: engine.VerbCall, Kind: words[1], Object: "/", Detail: words[0]}, outcome)
	case "log":
		rec.lacks(run.UnansweredLog, words[1])
		rec.step(engine.Point{Process: operator, Verb: "get", Kind: "Pod", Detail: "log"}, "200")
	case "error":
		trace.Notes = append(trace.Notes, engine.Note{At: trace.End, Process: operator, Op: "error", After: len(trace.Steps)})
	case "panics":
		trace.Recovered = append(trace.Recovered, engine.Note{At: trace.End, Process: operator, After: len(trace.Steps)})
	case "enters", "returns":
		line, err := strconv.Atoi(words[2])
		if err != nil {
			rec.t.Fatal(err)
		}
		kind := map[string]engine.WaypointKind{"enters": engine.EntersFunction, "returns": engine.ReturnsNil}[words[0]]
		trace.Ran = append(trace.Ran, engine.Ran{After: len(trace.Steps), Path: []*engine.Waypoint{{Kind: kind, File: file, Function: words[1], Line: line}}})
	default:
		rec.write(words)
	}
}

func (rec *recorder) lacks(kind run.AdviceKind, subject string) {
	for _, a := range rec.run.Advice {
		if a.Subject == subject {
			return
		}
	}
	rec.run.Advice = append(rec.run.Advice, run.Advice{Kind: kind, Subject: subject})
}

func (rec *recorder) write(words []string) {
	verb, change := "update", engine.Change{Ref: engine.Ref{Kind: words[1], Namespace: "default", Name: words[2]}}
	if words[1] == "deletes" {
		verb, change.Ref.Kind, change.Ref.Name = "delete", words[2], words[3]
	}
	before := rec.objects[change.Ref]
	if before != nil {
		change.Before = statetest.Revision(before)
	}
	delete(rec.objects, change.Ref)
	if verb != "delete" {
		after := jsonobj.MergePatch(before, statetest.Decode(rec.t, "apiVersion: example.com/v1, kind: "+words[1]+", "+words[3]))
		rec.objects[change.Ref], change.After = after, statetest.Revision(after)
	}
	point := engine.Point{Process: words[0], Verb: verb, Kind: change.Ref.Kind}
	if strings.HasPrefix(words[3], "status:") {
		point.Detail = "status"
	}
	rec.step(point, "200", change)
}

// step adds a step, whose request comes from the current caller.
func (rec *recorder) step(p engine.Point, outcome string, changes ...engine.Change) {
	trace := rec.run.Trace
	trace.Steps = append(trace.Steps, engine.Step{
		Point: p, Raised: trace.End, At: trace.End, Outcome: outcome, Changes: changes,
		Exchange: &engine.Exchange{Callers: []string{file + ":15 " + rec.caller}},
	})
}
