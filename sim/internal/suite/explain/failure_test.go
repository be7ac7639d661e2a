package explain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A scriptedTest starts at 10s and fails at 20s. All its operations are about one object.
type scriptedTest struct {
	suite.TestRun
	now time.Duration
}

var scriptedObject = engine.Ref{Kind: "Web", Namespace: "shop", Name: "one"}

const scriptedWorker = "web shop/one"

type scriptedRevision map[string]any

func (scriptedRevision) Ref() engine.Ref { return scriptedObject }

func (scriptedRevision) Version() uint64 { return 1 }

func (r scriptedRevision) Content() map[string]any { return r }

func (s *scriptedTest) queue(op, text string) {
	s.Trace.Notes = append(s.Trace.Notes, engine.Note{At: s.now, Process: wire.ActorController, Source: "web", Op: op, Key: "shop/one", Text: text, Worker: scriptedWorker})
}

// request takes a second. It changes the object unless content is nil.
func (s *scriptedTest) request(actor, verb string, status int, content scriptedRevision) {
	s.now += time.Second
	point := engine.Point{Process: actor, Verb: verb, Kind: "Web", Object: "shop/one", N: len(s.Trace.Steps)}
	o := &suite.Operation{Point: point, Step: point, Cluster: s.Trace, Object: scriptedObject, Raised: s.now, At: s.now, Status: status}
	o.Origin = &wire.Origin{Actor: actor, Stack: []wire.StackLine{{File: "web_test.go", Line: 3}}}
	if actor == wire.ActorController {
		o.Worker = scriptedWorker
		o.Stack = []wire.StackLine{{File: "web.go", Line: 7, Function: "save"}}
	}
	if content != nil {
		o.Changes = []engine.Change{{Type: engine.Modified, Ref: scriptedObject, Before: scriptedRevision{}, After: content}}
	}
	s.Operations = append(s.Operations, o)
	s.Trace.Steps = append(s.Trace.Steps, engine.Step{
		Point: point, Raised: s.now, At: s.now, Outcome: fmt.Sprint(status), Changes: o.Changes, Worker: o.Worker,
		Exchange: &engine.Exchange{Answer: []byte(`{"message":"not allowed"}`)},
	})
}

func TestExplanationsOfKeys(t *testing.T) {
	for name, c := range map[string]struct {
		script func(*scriptedTest)
		want   []string
	}{
		"finished": {func(s *scriptedTest) {
			s.queue(protocol.QueueGet, "")
			s.request(wire.ActorController, "update", 200, scriptedRevision{"status": "up"})
			s.queue(protocol.QueueDone, "")
		}, []string{"did not requeue it", "last written by the controller at 11s: update of Web shop/one (changes status), in save (web.go:7)"}},
		"retried": {func(s *scriptedTest) {
			s.queue(protocol.QueueGet, "")
			s.request(wire.ActorController, "update", 403, nil)
			s.Errors = []suite.ReconcileError{{Worker: scriptedWorker, Text: "cannot save: not allowed", At: s.now}}
			s.queue(protocol.QueueRateLimited, "30s")
			s.queue(protocol.QueueDone, "")
		}, []string{"is due at 41s", "back-off of 30s; the test fails before that", "(403 Forbidden), in save (web.go:7): not allowed", "the error of 1 reconcile: cannot save: [the 403 above]"}},
		"stuck": {func(s *scriptedTest) {
			for _, content := range []scriptedRevision{{"status": "down"}, nil, nil, nil, nil, nil} {
				s.queue(protocol.QueueGet, "")
				s.request(wire.ActorController, "update", 200, content)
				s.queue(protocol.QueueAddAfter, "30s")
				s.queue(protocol.QueueDone, "")
			}
		}, []string{"its last 5 reconciles have changed no object"}},
		"deleted": {func(s *scriptedTest) {
			s.request(wire.ActorTest, "delete", 200, scriptedRevision{})
			s.Operations[0].Changes[0] = engine.Change{Type: engine.Deleted, Ref: scriptedObject, Before: scriptedRevision{}}
			s.queue(protocol.QueueGet, "")
			s.request(wire.ActorController, suite.VerbRead, 0, nil)
			s.queue(protocol.QueueDone, "")
		}, []string{"cached get of Web shop/one (after its deletion)"}},
		"no assertion": {func(s *scriptedTest) {
			s.Failure = &wire.FailedAssertion{Message: "timeout"}
		}, []string{"the test runs from 10s to 20s and ends without a failed assertion"}},
		"running": {func(s *scriptedTest) { s.queue(protocol.QueueGet, "") }, []string{"has been reconciling since 10s"}},
		"never enqueued": {func(s *scriptedTest) {
			s.now = time.Second
			s.queue(protocol.QueueGet, "")
			s.queue(protocol.QueueDone, "")
			s.now = s.Start
			s.request(wire.ActorTest, "update", 200, scriptedRevision{"spec": "new"})
			s.request(wire.ActorController, engine.VerbDeliver, 0, nil)
		}, []string{"was never enqueued", "no read or write of that object", `(changes spec): the event arrived`}},
		"no key": {func(s *scriptedTest) {
			s.request(wire.ActorController, "watch", 200, nil)
			s.request(wire.ActorTest, "delete", 200, scriptedRevision{"metadata": map[string]any{"deletionTimestamp": "now", "finalizers": []any{"keep"}}})
		}, []string{"no key was enqueued after the test's delete", "has reached no controller", "waits for the finalizers keep"}},
		"refused outside a queue": {func(s *scriptedTest) { s.request(wire.ActorController, "patch", 403, nil) }, []string{"refused to the controller at 11s: patch of Web"}},
	} {
		s := &scriptedTest{TestRun: suite.TestRun{Start: 10 * time.Second, End: 20 * time.Second, Trace: &engine.Trace{}, Failure: &wire.FailedAssertion{}}}
		s.now = s.Start
		c.script(s)
		s.request(wire.ActorTest, "get", 200, nil)
		report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
		text := strings.Join(report.Lines(), "\n")
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: expected %q, found\n%s", name, want, text)
			}
		}
	}
}

func TestCodeThatPollsLacksNoKey(t *testing.T) {
	s := &scriptedTest{TestRun: suite.TestRun{End: time.Minute, Trace: &engine.Trace{}, Failure: &wire.FailedAssertion{}}}
	s.request(wire.ActorController, "watch", 200, nil)
	s.request(wire.ActorTest, "update", 200, scriptedRevision{"spec": "new"})
	s.request(wire.ActorController, "update", 200, scriptedRevision{"status": "wrong"})
	s.request(wire.ActorTest, "get", 200, nil)
	report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
	if report.Unheeded != nil || report.IsUnused {
		t.Errorf("expected the controller's write to count as a reaction, found %q", report.Lines())
	}
}

func TestLibrariesDoNotMakeATestsLastRead(t *testing.T) {
	s := &scriptedTest{TestRun: suite.TestRun{End: time.Minute, Trace: &engine.Trace{}, Failure: &wire.FailedAssertion{}}}
	s.request(wire.ActorTest, "get", 200, nil)
	s.request(wire.ActorTest, "get", 200, nil)
	s.Operations[0].SetUp = true
	s.Operations[1].Object = engine.Ref{} // discovery
	if report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun); report != nil {
		t.Errorf("expected no explanation, found %q", report.Lines())
	}
}

func TestTheEvidenceBeginsWithWhatTheAssertionMentions(t *testing.T) {
	failure := &wire.FailedAssertion{Message: "Expected\n    <string>: eu-west\nto equal\n    <string>: eu-east"}
	s := &scriptedTest{TestRun: suite.TestRun{End: time.Minute, Trace: &engine.Trace{}, Failure: failure}}
	s.request(wire.ActorController, "update", 200, scriptedRevision{"a": "1", "b": "west", "c": "", "d": "4", "zone": "eu-west"})
	s.request(wire.ActorTest, "get", 200, nil)
	report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
	text := strings.Join(report.BriefEvidence(), "\n")
	if want := "(changes zone, a, b and 2 more)"; !strings.Contains(text, want) {
		t.Errorf("expected %q, found\n%s", want, text)
	}
}

func TestAWriteOfTheStatusDoesNotHideThatOfTheSpec(t *testing.T) {
	failure := &wire.FailedAssertion{Place: wire.StackLine{File: "web_test.go"}}
	s := &scriptedTest{TestRun: suite.TestRun{End: time.Minute, Trace: &engine.Trace{}, Failure: failure}}
	s.request(wire.ActorController, "update", 200, scriptedRevision{"spec": "wrong"})
	s.Operations[0].Stack = append([]wire.StackLine{{File: "util/patch.go", Line: 2, Function: "Patch"}}, s.Operations[0].Stack...)
	s.request(wire.ActorController, "update", 200, scriptedRevision{"status": "up"})
	s.Trace.Steps[1].Point.Detail = "status"
	s.request(wire.ActorTest, "get", 200, nil)
	report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
	text := strings.Join(report.BriefEvidence(), "\n")
	if want := "(changes spec), in Patch (util/patch.go:2), called in save (web.go:7)"; !strings.Contains(text, want) {
		t.Errorf("expected %q, found\n%s", want, text)
	}
}

func TestAListIsNotExplainedByTheKeyOfADeletedItem(t *testing.T) {
	for change, keys := range map[string]int{engine.Modified: 1, engine.Deleted: 0} {
		s := &scriptedTest{TestRun: suite.TestRun{End: time.Minute, Trace: &engine.Trace{}, Failure: &wire.FailedAssertion{}}}
		s.queue(protocol.QueueGet, "")
		s.request(wire.ActorController, "update", 200, scriptedRevision{})
		s.Operations[0].Changes[0].Type = change
		s.queue(protocol.QueueDone, "")
		s.request(wire.ActorTest, "list", 200, nil)
		s.Operations[1].Object.Name = ""
		report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
		if len(report.Keys) != keys {
			t.Errorf("%s: expected %d keys, found %q", change, keys, report.Lines())
		}
	}
}
