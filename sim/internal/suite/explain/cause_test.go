package explain

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A scriptedCase is a test that waits from 10s to 20s for one Web, which the controller "web" reconciles.
type scriptedCase struct {
	suite.TestRun
	object engine.Ref
	now    time.Duration
}

// play runs a script for the object with a key, and explains the failure.
func play(key string, script func(*scriptedCase)) (FailureCause, *FailureReport) {
	s := &scriptedCase{object: engine.ParseKey("Web", key), now: 10 * time.Second}
	s.TestRun = suite.TestRun{Start: s.now, End: 20 * time.Second, Trace: &engine.Trace{}}
	s.Failure = &wire.FailedAssertion{Place: wire.StackLine{File: "web_test.go", Line: len(key)}}
	script(s)
	if !slices.ContainsFunc(slices.Concat(s.Operations, s.PathRequests), (*suite.Operation).ByTest) {
		s.send(wire.ActorTest, "", "get", s.object, http.StatusOK, "")
	}
	report := Failure(&suite.SuiteResult{Tests: []*suite.TestRun{&s.TestRun}}, &s.TestRun)
	return CauseOf(s.Failure, report), report
}

func (s *scriptedCase) worker() string { return "web " + s.object.Key() }

// send returns the step of the request, which is valid until the next one.
func (s *scriptedCase) send(actor, worker, verb string, object engine.Ref, status int, message string) *engine.Step {
	s.now += 100 * time.Millisecond
	point := engine.Point{Process: actor, Verb: verb, Kind: object.Kind, Object: object.Key(), N: len(s.Trace.Steps)}
	o := &suite.Operation{Point: point, Step: point, Cluster: s.Trace, Object: object, Worker: worker, Raised: s.now, At: s.now, Status: status}
	o.Origin = &wire.Origin{Actor: actor, Stack: []wire.StackLine{{File: "web_test.go", Line: 3}}}
	if actor == wire.ActorController {
		o.Stack = []wire.StackLine{{File: "send.go", Line: 7, Function: "send"}, {File: "web.go", Line: 9, Function: "ensure"}}
	}
	if object.Kind == "" {
		s.PathRequests = append(s.PathRequests, o)
	} else {
		s.Operations = append(s.Operations, o)
	}
	exchange := &engine.Exchange{Answer: fmt.Appendf(nil, `{"message":%q}`, message)}
	s.Trace.Steps = append(s.Trace.Steps, engine.Step{Point: point, Raised: s.now, At: s.now, Outcome: fmt.Sprint(status), Worker: worker, Exchange: exchange})
	return &s.Trace.Steps[len(s.Trace.Steps)-1]
}

// probe asks for a path that belongs to no resource. worker is empty for a goroutine without a queue.
func (s *scriptedCase) probe(worker, path string, status int) {
	s.send(wire.ActorController, worker, "get", engine.Ref{}, status, "").Exchange.Path = path + "?timeout=5s"
}

// fail scripts a reconcile that returns an error after its requests.
func (s *scriptedCase) fail(text string, requests ...func()) {
	note := func(op, delay string) {
		s.Trace.Notes = append(s.Trace.Notes, engine.Note{At: s.now, Process: wire.ActorController, Source: "web", Op: op, Key: s.object.Key(), Text: delay, Worker: s.worker()})
	}
	s.now += time.Second
	note(protocol.QueueGet, "")
	for _, request := range requests {
		request()
	}
	s.Errors = append(s.Errors, suite.ReconcileError{Worker: s.worker(), Text: text, At: s.now})
	note(protocol.QueueRateLimited, "30s")
	note(protocol.QueueDone, "")
}

func TestTheFirstLineGivesTheCause(t *testing.T) {
	const blamesController = `controller "web" fails: no connection`
	const blamesProbe = `the API server does not serve GET / (404); then controller "web" fails`
	for name, c := range map[string]struct {
		script func(*scriptedCase)
		want   string
	}{
		"an error": {func(s *scriptedCase) { s.fail("no connection") }, blamesController},
		"a long retried error": {func(s *scriptedCase) {
			s.fail(strings.Repeat("failed to reconcile: ", 9) + "no connection")
			s.fail(strings.Repeat("failed to reconcile: ", 9) + "no connection")
		}, `controller "web" keeps failing: … to reconcile: failed to reconcile: no connection`},
		"a probe of another controller": {func(s *scriptedCase) {
			s.probe("cache shop/one", "/", http.StatusNotFound)
			s.fail("no connection")
		}, blamesProbe},
		"a probe before the test": {func(s *scriptedCase) {
			s.now = time.Second
			s.probe("", "/", http.StatusNotFound)
			s.PathRequests = nil
			s.now = s.Start
			s.fail("no connection")
		}, blamesProbe},
		"a probe after the error": {func(s *scriptedCase) {
			s.fail("no connection")
			s.probe("cache shop/one", "/", http.StatusNotFound)
		}, blamesController},
		"a probe that succeeds later": {func(s *scriptedCase) {
			s.probe("cache shop/one", "/readyz", http.StatusServiceUnavailable)
			s.probe("cache shop/one", "/readyz", http.StatusOK)
			s.fail("no connection")
		}, blamesController},
		"a probe without an error or a tie": {func(s *scriptedCase) { s.probe("", "/", http.StatusNotFound) }, ""},
		"a probe without an error": {func(s *scriptedCase) {
			s.probe("cache shop/one", "/", http.StatusNotFound)
		}, "the API server does not serve GET / (404), which may or may not be the cause"},
		"another controller's discovery": {func(s *scriptedCase) {
			s.probe("cache shop/one", "/apis/optional.example/v1", http.StatusNotFound)
			s.fail("no connection")
		}, blamesController},
		"the discovery of the failing reconcile": {func(s *scriptedCase) {
			s.fail("no matches for kind", func() { s.probe(s.worker(), "/apis/needed.example/v1", http.StatusNotFound) })
		}, `the API server does not serve GET /apis/needed.example/v1 (404); then controller "web" fails`},
		"another controller's conflict": {func(s *scriptedCase) {
			s.send(wire.ActorController, "", "update", s.object, http.StatusConflict, "modified")
			s.fail("no connection")
		}, blamesController},
		"a refusal that the error quotes": {func(s *scriptedCase) {
			s.fail("cannot save: not allowed", func() {
				s.send(wire.ActorController, s.worker(), "update", s.object, http.StatusForbidden, "not allowed")
				s.probe(s.worker(), "/", http.StatusNotFound)
			})
		}, `the API server refuses the controller's update of Web (403); then controller "web" fails`},
		"the test's own request": {func(s *scriptedCase) {
			s.send(wire.ActorTest, "", "create", s.object, http.StatusForbidden, "denied")
		}, "the API server refuses the test's create of Web (403)"},
		"the test's own probe": {func(s *scriptedCase) {
			s.send(wire.ActorTest, "", "get", engine.Ref{}, http.StatusNotFound, "").Exchange.Path = "/"
		}, "the API server does not serve GET / (404)"},
	} {
		if _, report := play("shop/one", c.script); report.Headline() != c.want {
			t.Errorf("%s: expected %q, found %q", name, c.want, report.Headline())
		}
	}
}

func TestWhichFailuresHaveOneCause(t *testing.T) {
	type script = func(*scriptedCase)
	fails := func(format string) script {
		return func(s *scriptedCase) {
			s.fail(strings.NewReplacer("NAMESPACE", s.object.Namespace, "NAME", s.object.Name).Replace(format))
		}
	}
	probes := func(isForObject bool, path, text string) script {
		return func(s *scriptedCase) {
			worker := ""
			if isForObject {
				worker = "cache " + s.object.Key()
			}
			s.probe(worker, strings.ReplaceAll(path, "NAME", s.object.Name), http.StatusNotFound)
			s.fail(text)
		}
	}
	isDenied := func(reason string) script {
		return func(s *scriptedCase) {
			s.send(wire.ActorTest, "", "create", s.object, http.StatusForbidden, s.object.Name+" "+reason)
		}
	}
	failsInHelper := func(line int, kind string) script {
		return func(s *scriptedCase) {
			s.Failure.Stack = []wire.StackLine{{File: "helpers_test.go", Line: line}, s.Failure.Place}
			s.send(wire.ActorTest, "", "get", engine.Ref{Kind: kind, Name: s.object.Name}, http.StatusNotFound, "")
		}
	}
	hasNoAssertion := func(s *scriptedCase) { s.Failure.Place = wire.StackLine{} }
	for name, c := range map[string]struct {
		one, another script
		want         bool
	}{
		"generated names":             {fails("no Secret NAMESPACE/NAME-kubeconfig"), fails("no Secret NAMESPACE/NAME-kubeconfig"), true},
		"a name that is also a word":  {fails("the machine NAME is down"), fails("the machine NAME is down"), true},
		"other words":                 {fails("NAME is down"), fails("NAME is full"), false},
		"a name inside a word":        {fails("no NAMEs"), fails("no NAMEs"), false},
		"names of no known object":    {fails("no zone east-x7k2p"), fails("no zone east-b9q4z"), false},
		"one probe for each object":   {probes(true, "/health/NAME", "down"), probes(true, "/health/NAME", "no nodes"), true},
		"other probes":                {probes(true, "/a", "down"), probes(true, "/b", "down"), false},
		"an unrelated probe":          {probes(false, "/", "down"), probes(false, "/", "full"), false},
		"that probe and one error":    {probes(false, "/", "down"), probes(false, "/", "down"), true},
		"one refusal":                 {isDenied("has no owner"), isDenied("has no owner"), true},
		"other refusals":              {isDenied("has no owner"), isDenied("is too large"), false},
		"one line of a helper":        {failsInHelper(5, "Secret"), failsInHelper(5, "Secret"), true},
		"other lines":                 {failsInHelper(5, "Secret"), failsInHelper(6, "Secret"), false},
		"a helper that awaits a kind": {failsInHelper(5, "Secret"), failsInHelper(5, "Pod"), false},
		"no line":                     {hasNoAssertion, hasNoAssertion, false},
	} {
		one, _ := play("test-x7k2p/machine", c.one)
		another, _ := play("other-b9q4z/machine-5tq8w", c.another)
		if one.Equals(another) != c.want || another.Equals(one) != c.want {
			t.Errorf("%s: expected Equals to be %t for\n%+v\n%+v", name, c.want, one, another)
		}
	}
}

func TestOnlyTheWholeReportHasCallChainsAndLongErrors(t *testing.T) {
	long := strings.Repeat("outer: ", 40) + "the middle: " + strings.Repeat("inner: ", 40) + "no connection"
	_, report := play("shop/one", func(s *scriptedCase) {
		s.probe("cache shop/one", "/", http.StatusForbidden)
		s.fail(long)
	})
	brief := strings.Join(report.BriefEvidence(), "\n")
	whole := strings.Join(report.Lines(), "\n")
	for _, cut := range []string{"called in ensure (web.go:9)", long} {
		if strings.Contains(brief, cut) || !strings.Contains(whole, cut) {
			t.Errorf("expected %q only in the second of\n%s\n\n%s", cut, brief, whole)
		}
	}
	before, after, _ := strings.Cut(brief, `controller "web"`)
	if !strings.Contains(before, "GET / (403 Forbidden), in send (send.go:7)") || !strings.Contains(after, "inner: no connection") {
		t.Errorf("expected the request before the controller and the end of its error, found\n%s", brief)
	}
}
