package diagnose

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// The most informative problem in a status is returned in the operator's own words.
func TestStatusProblem(t *testing.T) {
	for status, want := range map[string]string{
		`{state: {name: FAILED, errorMessage: "no\nSPARK"}, conditions: [{type: Ready, status: "False"}]}`:      "errorMessage: no",
		`{phase: Failed, conditions: [{type: Ready, status: "False", reason: Waits, message: "for a secret"}]}`: "Ready is False: for a secret",
		`{conditions: [{type: Ready, status: "True"}, {type: Degraded, status: "True", reason: Lost}]}`:         "Degraded is True: Lost",
		`{phase: Failed}`: "phase: Failed",
		`{conditions: [{type: Available, status: "False", message: "", reason: Waits}]}`:                                                                                        "Available is False: Waits",
		`{phase: Running, lastError: "", conditions: [{type: Ready, status: "True"}, {type: Degraded, status: "False"}, {type: Paused, status: "False"}], note: "failed once"}`: "",
	} {
		o := objects.Parse("", []byte("{apiVersion: a/v1, kind: Gear, metadata: {name: one}, status: "+status+"}"))[0]
		step := engine.Step{Point: engine.Point{Process: discover.ProgramName}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Gear", Name: "one"}, After: revision{content: o.Object}}}}
		if got := StatusProblem(&discover.Sample{RepositoryObject: o}, &engine.Trace{Steps: []engine.Step{step}}); got != want {
			t.Errorf("%s: want %q, got %q", status, want, got)
		}
	}
}

// Without a status, the last Event about the sample counts if it is a warning.
func TestWarningEvents(t *testing.T) {
	s := gear("")
	event := func(text string) engine.Step {
		o := objects.Parse("", []byte("{apiVersion: v1, kind: Event, metadata: {name: e}, "+text+"}"))[0]
		return engine.Step{Point: engine.Point{Process: discover.ProgramName}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Event", Name: "e"}, After: revision{content: o.Object}}}}
	}
	warning := event("involvedObject: {kind: Gear, name: one}, type: Warning, reason: Stuck, message: no oil")
	other := event("involvedObject: {kind: Gear, name: two}, type: Normal, reason: Turns, message: it turns")
	newAPI := event("regarding: {kind: Gear, name: one}, type: Warning, reason: Stuck, note: no oil")
	normal := event("regarding: {kind: Gear, name: one}, type: Normal, reason: Turns, note: it turns")
	for i, c := range []struct {
		steps []engine.Step
		want  string
	}{{[]engine.Step{warning, other}, "Stuck: no oil"}, {[]engine.Step{newAPI}, "Stuck: no oil"}, {[]engine.Step{warning, normal}, ""}, {[]engine.Step{other}, ""}} {
		if got := StatusProblem(s, &engine.Trace{Steps: c.steps}); got != c.want {
			t.Errorf("%d: want %q, got %q", i, c.want, got)
		}
	}
}

// A long message keeps its beginning and its end.
func TestShorten(t *testing.T) {
	got := shorten("cannot apply " + strings.Repeat("x", 900) + ": it is forbidden\nsecond line")
	if len(got) > maxMessage+10 || !strings.HasPrefix(got, "cannot apply x") || !strings.HasSuffix(got, "x: it is forbidden") || shorten("a\nb") != "a" {
		t.Errorf("got %q", got)
	}
}

// A logged error counts only if it follows the sample's creation and the operator changes nothing
// afterwards.
func TestLoggedError(t *testing.T) {
	s := gear("")
	created := engine.Step{Point: engine.Point{Process: engine.User}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Gear", Name: "one"}, After: revision{}}}}
	wrote := engine.Step{Point: engine.Point{Process: discover.ProgramName}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Pod", Name: "one"}, After: revision{}}}}
	note := func(after int, op, text string) engine.Note {
		return engine.Note{Process: discover.ProgramName, Source: "log", Op: op, Text: text, After: after}
	}
	failed := note(2, "error", "one: Secret \"key\" not found\nand a stack")
	for name, c := range map[string]struct {
		run  engine.Trace
		want string
	}{
		"only an error":   {engine.Trace{Steps: []engine.Step{wrote, created}, Notes: []engine.Note{failed, note(2, "info", "done")}}, `one: Secret "key" not found`},
		"earlier error":   {engine.Trace{Steps: []engine.Step{wrote, created}, Notes: []engine.Note{note(1, "error", "one: not yet"), note(2, "error", "two: lost")}}, ""},
		"error and write": {engine.Trace{Steps: []engine.Step{created, wrote}, Notes: []engine.Note{failed}}, ""},
		"no sample":       {engine.Trace{Steps: []engine.Step{wrote}, Notes: []engine.Note{failed}}, ""},
	} {
		if got := LoggedError(s, &c.run); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
