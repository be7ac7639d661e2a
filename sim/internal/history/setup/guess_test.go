package setup

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Every guess is listed once, and a finding names only those that its run depended on.
func TestGuessesAreListedAndAttributed(t *testing.T) {
	var out strings.Builder
	subject := loggedSubject(t, &out)
	s := &Guesses{Log: subject.Log, Subject: subject}
	for _, host := range []string{"db", "queue", "db"} {
		s.Add(Guess{Text: "an answer from " + host, Why: "because none came", Stub: run.Advice{Kind: run.UnansweredHost, Subject: host}})
	}
	for _, section := range s.Sections() {
		subject.Log.Notify(render.Topic(section.Label), section.Text, section.Details...)
	}
	const listed = "assumed    an answer from db, because none came\nassumed    an answer from queue, because none came\n" +
		"guessed    2 inputs that the repository does not state\n  an answer from db\n  an answer from queue\n"
	if diff := cmp.Diff(listed, out.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	result := &engine.Trace{Steps: []engine.Step{
		{Point: engine.Point{Process: discover.ProgramName, Verb: engine.VerbDeliver, Kind: "Gear", Object: "a/b"}},
		{Point: engine.Point{Process: discover.ProgramName, Verb: engine.VerbCall, Kind: "db:5432"}},
	}}
	got := s.Notes(&history.Scenario{Sample: &discover.Sample{}}, &run.Result{Trace: result})
	if diff := cmp.Diff([]string{"the run uses what vmreplay guessed: an answer from db"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
