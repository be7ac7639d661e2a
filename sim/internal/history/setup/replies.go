package setup

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/replies"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

const (
	// maxStubRounds is how often an operator that got answers may ask for more.
	maxStubRounds = 4
	// maxAnswerRuns and maxAnswerSteps bound the runs that compare the answers for one sample.
	maxAnswerRuns, maxAnswerSteps = 16, 3 * MaxProbeSteps
	// maxQuestions bounds the requests for which answers are derived.
	maxQuestions = 20
)

// The replies that depend on the pods are routes of an application, whose name is derivedApplication.
const applicationsKeyword, derivedApplication = "applications", "derived"

// A question is a request that nothing answered, and the replies to choose from.
type question struct {
	advice  run.Advice // without its routes
	route   run.Route  // zero for a command in a pod and for a log
	replies []replies.Reply
	chosen  int
	tried   map[int]bool // the replies that have had a run
}

func (one *question) reply() replies.Reply { return one.replies[one.chosen] }

// String names the request.
func (one *question) String() string {
	switch one.advice.Kind {
	case run.UnansweredExec:
		return fmt.Sprintf("the command %q", one.advice.Subject)
	case run.UnansweredLog:
		return "requests for the log of container " + one.advice.Subject
	}
	return fmt.Sprintf("%s from %s", one.route, one.advice.Subject)
}

// An inquiry is the search for the answers that take one sample furthest.
type inquiry struct {
	chooser     *Chooser
	task        *loop.T
	scenario    *history.Scenario
	source      *replies.Proposer
	given       discover.StubEntries // the stubs before the inquiry
	questions   []*question
	runs, steps int
	failures    []string // why templates could not be evaluated
}

// tryEmptyAnswers runs a sample again with answers from the systems that did not respond. The answers are replies
// that the operator's source suggests, or else empty ones. The subject keeps the answers with which the sample gets
// furthest. A sample for which one of the user's fakes fails is skipped.
func (ch *Chooser) tryEmptyAnswers(t *loop.T, sc *history.Scenario, first Attempt) (Attempt, error) {
	if i := slices.IndexFunc(first.advice, func(a run.Advice) bool { return a.Kind == run.BrokenApplication }); i >= 0 {
		ch.Subject.Skip(sc, first.advice[i].Problem()) // any finding would be about the fake
		first.Steps = 0
		return first, nil
	}
	if !slices.ContainsFunc(first.advice, func(a run.Advice) bool { return ch.worthAnswering(a, &first) }) {
		return first, nil
	}
	tree := ch.Subject.SourceTree()
	q := &inquiry{chooser: ch, task: t, scenario: sc, source: replies.Open(ch.Subject.Operator.Dir, tree.PackageDir), given: ch.Subject.Operator.Stubs}
	best, err := q.search(&first)
	if err == nil {
		best, err = q.fitScaled(best)
	}
	if err == nil && best.answeredBetter(&first) {
		q.apply()
		if best, err = ch.attempt(t, sc); err == nil && best.answeredBetter(&first) { // the operator may now lack other things
			q.announce()
			if !best.Healthy() {
				q.reportUnsteady("the " + sc.Sample.GetKind())
			}
			return best, nil
		}
	}
	if err == nil && !first.Healthy() {
		q.reportUnsteady("the " + sc.Sample.GetKind())
	}
	q.questions = nil
	q.apply()
	return first, err
}

// worthAnswering reports whether a stub can answer a request, and whether the missing answer may hold a sample back.
// A request that only sends telemetry, for example, holds nothing back.
func (ch *Chooser) worthAnswering(a run.Advice, run *Attempt) bool {
	key, _ := a.Stub()
	return key != "" && (!run.Healthy() || diagnose.Called(diagnose.Processes(ch.Subject.Operator), run.trace, a))
}

// answeredBetter reports whether a has a verdict and a better score than b. A run that does not come to a steady
// state fails a check, which counts more than readiness.
func (a *Attempt) answeredBetter(b *Attempt) bool { return a.Steps > 0 && a.Compare(b.Score) > 0 }

// spent reports whether the inquiry may make no further run.
func (q *inquiry) spent() bool {
	return q.runs >= maxAnswerRuns || q.steps >= maxAnswerSteps || q.chooser.Scope.Interrupted()
}

// search chooses a reply for one question after another, and returns the run with the chosen ones.
func (q *inquiry) search(first *Attempt) (Attempt, error) {
	best, err := q.run() // the first attempt has no call stacks
	for round := 0; err == nil && round < maxStubRounds && !q.spent(); round++ {
		known := len(q.questions)
		for _, a := range best.advice {
			if q.chooser.worthAnswering(a, first) {
				q.ask(a, best.trace)
			}
		}
		if len(q.questions) == known {
			break
		}
		if best, err = q.run(); err == nil {
			best, err = q.improve(best, q.questions[known:])
		}
	}
	return best, err
}

// run runs the scenario once with the chosen replies, and records the call stacks of its requests.
func (q *inquiry) run() (Attempt, error) {
	q.apply()
	r, err := q.chooser.Loader.Inspect(q.task, q.scenario)
	return q.measure(r), err
}

// trial runs another scenario of the sample with the chosen replies. That scenario may be invalid.
func (q *inquiry) trial(sc *history.Scenario) Attempt {
	q.apply()
	return q.measure(q.chooser.Loader.trial(q.task, sc))
}

// measure counts a run, which may be nil. A run in which a derived reply could not be evaluated gets nowhere.
func (q *inquiry) measure(r *run.Result) Attempt {
	for _, one := range q.questions {
		one.tried[one.chosen] = true
	}
	a := q.chooser.attemptOf(q.scenario.Sample, r)
	q.runs, q.steps = q.runs+1, q.steps+a.Steps
	if i := slices.IndexFunc(a.advice, func(a run.Advice) bool {
		return a.Kind == run.BrokenApplication && a.Subject == derivedApplication
	}); i >= 0 {
		q.failures = append(q.failures, a.advice[i].Problem())
		return q.chooser.attemptOf(q.scenario.Sample, nil)
	}
	return a
}

// ask adds a question for each request of some advice.
func (q *inquiry) ask(a run.Advice, result *engine.Trace) {
	routes := a.Routes
	a.Routes = nil
	if routes == nil {
		routes = []run.Route{{}}
	}
	if slices.Contains(routes, run.Route{Keyword: replies.Redis, Target: "*"}) { // the client has only tried to connect
		routes = slices.Insert(slices.Clone(routes), 0, run.Route{Keyword: replies.Redis, Target: "INFO*"})
	}
	for _, route := range routes {
		one := &question{advice: a, route: route, tried: map[int]bool{}}
		switch {
		case slices.ContainsFunc(q.questions, func(o *question) bool { return o.advice.Subject == a.Subject && o.route == route }):
			continue
		case len(q.questions) >= maxQuestions:
		case a.Kind == run.UnansweredHost:
			one.replies = q.source.For(replies.AppRequest{Keyword: route.Keyword, Target: route.Target, Stacks: stacksOf(result, a, route)})
		case a.Kind == run.UnansweredExec:
			one.replies = q.source.For(replies.AppRequest{Keyword: replies.Exec, Target: a.Subject})
		}
		if !q.mayFake(a.Pods) {
			one.replies = slices.DeleteFunc(one.replies, func(r replies.Reply) bool { return r.PerPod })
		}
		one.replies = append(one.replies, replies.Reply{}) // the empty answer
		q.questions = append(q.questions, one)
	}
}

// mayFake reports whether a derived application may answer for some pods. Only the first application at a port gets
// its requests, so a derived one would hide one of the user's.
func (q *inquiry) mayFake(pods scenario.Target) bool {
	return pods.Match != "" && pods.Port != 0 && !slices.ContainsFunc(q.chooser.Subject.Project.Applications, func(own scenario.Application) bool {
		return own.Port == 0 || own.Port == pods.Port || own.Service != ""
	})
}

// stacksOf returns the distinct call stacks of the requests for a route.
func stacksOf(run *engine.Trace, a run.Advice, route run.Route) (stacks [][]callstack.Frame) {
	prefix, _, _ := strings.Cut(route.Target, "*")
	for i := range run.Steps {
		step := &run.Steps[i]
		if step.Exchange == nil || !a.Covers(step.Point) || !strings.EqualFold(step.Point.Detail, route.Keyword) ||
			step.Point.Object != route.Target && (prefix == route.Target || !strings.HasPrefix(step.Point.Object, prefix)) {
			continue
		}
		stack := callstack.ParseAll(step.Exchange.Callers)
		if !slices.ContainsFunc(stacks, func(known []callstack.Frame) bool { return slices.Equal(known, stack) }) {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}

// apply gives the operator the stubs with the chosen replies.
func (q *inquiry) apply() {
	all := discover.StubEntries{}
	maps.Copy(all, q.chooser.Subject.Operator.Stubs)
	for _, key := range []string{"systems", applicationsKeyword, "exec", "logs"} { // other keys are not answers, and may have changed
		all[key] = q.given[key]
		if all[key] == nil {
			delete(all, key)
		}
	}
	for _, one := range q.questions {
		key, entry := one.stub()
		all[key] = slices.Concat(all[key], []any{entry})
	}
	merged := stubList{} // all routes of the same pods must be in one application
	merged.addAll(discover.StubEntries{applicationsKeyword: all[applicationsKeyword]})
	delete(all, applicationsKeyword)
	for _, entry := range merged[applicationsKeyword] {
		all[applicationsKeyword] = append(all[applicationsKeyword], entry)
	}
	q.chooser.Subject.Operator.Stubs = all
}

// stub returns the entry of a scenario that gives the chosen reply, and the key of its list.
func (one *question) stub() (key string, entry map[string]any) {
	a, answer := one.advice, one.reply().Answer
	if a.Kind == run.UnansweredHost {
		a.Routes = []run.Route{one.route}
	}
	key, entry = a.Stub()
	if one.reply().PerPod {
		key, entry = applicationsKeyword, map[string]any{"name": derivedApplication, "match": a.Pods.Match, "port": a.Pods.Port}
	}
	switch text, isText := answer.(string); {
	case answer == nil:
	case a.Kind == run.UnansweredHost:
		entry["routes"] = []any{map[string]any{one.route.Keyword: one.route.Target, "answer": answer}}
	case isText:
		entry["stdout"] = text
	default:
		entry["stdout"] = compactJSON(answer)
	}
	return key, entry
}

func compactJSON(value any) string {
	text, _ := json.Marshal(value) // replies hold only JSON values
	return string(text)
}

// announce records the chosen replies as guesses.
func (q *inquiry) announce() {
	for _, one := range q.questions {
		what := one.String()
		g := Guess{Text: "an empty answer to " + what, Why: "with which the " + q.scenario.Sample.GetKind() + " gets further", Stub: one.advice}
		if reply := one.reply(); reply.Answer != nil {
			g.Text, g.Details = "an answer to "+what, []string{fmt.Sprintf("%.300s", compactJSON(reply.Answer)), "from " + reply.From}
		}
		q.chooser.Guesses.Add(g)
	}
}
