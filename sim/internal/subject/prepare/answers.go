package prepare

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/replies"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

const (
	// maxStubRounds is how often an operator that got answers may ask for more.
	maxStubRounds = 4
	// maxAnswerRuns bounds the runs that compare the answers for one sample.
	maxAnswerRuns = 16
	// maxQuestions bounds the requests for which answers are derived.
	maxQuestions = 20
)

// A question is a request that nothing answered, and the replies to choose from.
type question struct {
	advice  sim.Advice // without its routes
	route   sim.Route  // zero for a command in a pod and for a log
	replies []replies.Reply
	chosen  int
}

// An inquiry is the search for the answers that take one sample furthest.
type inquiry struct {
	chooser   *Chooser
	scenario  *workload.Scenario
	source    *replies.Source
	given     discover.Stubs // the stubs before the inquiry
	questions []*question
	runs      int
}

// tryEmptyAnswers runs a sample again with answers from the systems that did not respond. The answers are replies
// that the operator's source suggests, or else empty ones. The subject keeps the answers with which the sample gets
// furthest. A sample for which one of the user's fakes fails is skipped.
func (ch *Chooser) tryEmptyAnswers(sc *workload.Scenario, first Attempt) (Attempt, error) {
	if i := slices.IndexFunc(first.advice, func(a sim.Advice) bool { return a.Kind == sim.BrokenApplication }); i >= 0 {
		ch.Subject.Skip(sc, first.advice[i].Problem()) // any finding would be about the fake
		first.Steps = 0
		return first, nil
	}
	if !slices.ContainsFunc(first.advice, func(a sim.Advice) bool { return ch.worthAnswering(a, &first) }) {
		return first, nil
	}
	tree := ch.Subject.SourceTree()
	q := &inquiry{chooser: ch, scenario: sc, source: replies.Open(ch.Subject.Operator.Dir, tree.PackageDir), given: ch.Subject.Operator.Stubs}
	best, err := q.search(&first)
	if err == nil && best.answeredBetter(&first) {
		q.apply()
		if best, err = ch.attempt(sc); err == nil && best.answeredBetter(&first) { // the operator may now lack other things
			q.announce()
			return best, nil
		}
	}
	q.questions = nil
	q.apply()
	return first, err
}

// worthAnswering reports whether a stub can answer a request, and whether the missing answer may hold a sample back.
// A request that only sends telemetry, for example, holds nothing back.
func (ch *Chooser) worthAnswering(a sim.Advice, run *Attempt) bool {
	key, _ := a.Stub()
	return key != "" && (run.Failed > 0 || run.Progress() < fullProgress || diagnose.Called(diagnose.Processes(ch.Subject.Operator), run.trace, a))
}

// answeredBetter reports whether a fails fewer checks than b, or else makes more progress, or else reaches more code.
func (a *Attempt) answeredBetter(b *Attempt) bool {
	return a.Steps > 0 && slices.Compare([]int{-a.Failed, a.Progress(), a.Reached}, []int{-b.Failed, b.Progress(), b.Reached}) > 0
}

// search chooses a reply for one question after another, and returns the run with the chosen ones.
func (q *inquiry) search(first *Attempt) (Attempt, error) {
	best, err := q.run() // the first attempt has no call stacks
	for round := 0; err == nil && round < maxStubRounds && q.runs < maxAnswerRuns; round++ {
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

// improve tries the other replies to some questions, and keeps each that beats the best run so far.
func (q *inquiry) improve(best Attempt, questions []*question) (Attempt, error) {
	for _, one := range questions {
		for i := 1; i < len(one.replies) && q.runs < maxAnswerRuns && !q.chooser.Scope.Interrupted(); i++ {
			before := one.chosen
			one.chosen = i
			next, err := q.run()
			if err != nil {
				return best, err
			}
			if next.answeredBetter(&best) {
				best = next
			} else {
				one.chosen = before
			}
		}
	}
	return best, nil
}

// run runs the scenario once with the chosen replies, and records the call stacks of its requests.
func (q *inquiry) run() (Attempt, error) {
	q.runs++
	q.apply()
	r, err := q.chooser.Runner.Inspect(q.scenario)
	return q.chooser.attemptOf(q.scenario.Sample, r), err
}

// ask adds a question for each request of some advice.
func (q *inquiry) ask(a sim.Advice, run *engine.Trace) {
	routes := a.Routes
	a.Routes = nil
	if routes == nil {
		routes = []sim.Route{{}}
	}
	if slices.Contains(routes, sim.Route{Keyword: replies.Redis, Target: "*"}) { // the client has only tried to connect
		routes = slices.Insert(slices.Clone(routes), 0, sim.Route{Keyword: replies.Redis, Target: "INFO*"})
	}
	for _, route := range routes {
		one := &question{advice: a, route: route}
		switch {
		case slices.ContainsFunc(q.questions, func(o *question) bool { return o.advice.Subject == a.Subject && o.route == route }):
			continue
		case len(q.questions) >= maxQuestions:
		case a.Kind == sim.UnansweredHost:
			one.replies = q.source.For(replies.Request{Keyword: route.Keyword, Target: route.Target, Stacks: stacksOf(run, a, route)})
		case a.Kind == sim.UnansweredExec:
			one.replies = q.source.For(replies.Request{Keyword: replies.Exec, Target: a.Subject})
		}
		one.replies = append(one.replies, replies.Reply{}) // the empty answer
		q.questions = append(q.questions, one)
	}
}

// stacksOf returns the distinct call stacks of the requests for a route.
func stacksOf(run *engine.Trace, a sim.Advice, route sim.Route) (stacks [][]string) {
	prefix, _, _ := strings.Cut(route.Target, "*")
	for i := range run.Steps {
		step := &run.Steps[i]
		if step.Exchange == nil || !a.Covers(step.Point) || !strings.EqualFold(step.Point.Detail, route.Keyword) ||
			step.Point.Object != route.Target && (prefix == route.Target || !strings.HasPrefix(step.Point.Object, prefix)) {
			continue
		}
		if !slices.ContainsFunc(stacks, func(known []string) bool { return slices.Equal(known, step.Exchange.Callers) }) {
			stacks = append(stacks, step.Exchange.Callers)
		}
	}
	return stacks
}

// apply gives the operator the stubs with the chosen replies.
func (q *inquiry) apply() {
	all := discover.Stubs{}
	maps.Copy(all, q.chooser.Subject.Operator.Stubs)
	for _, key := range []string{"systems", "exec", "logs"} { // other keys are not answers, and may have changed
		all[key] = q.given[key]
		if all[key] == nil {
			delete(all, key)
		}
	}
	for _, one := range q.questions {
		key, entry := one.stub()
		all[key] = slices.Concat(all[key], []any{entry})
	}
	q.chooser.Subject.Operator.Stubs = all
}

// stub returns the entry of a scenario that gives the chosen reply, and the key of its list.
func (one *question) stub() (key string, entry map[string]any) {
	a, answer := one.advice, one.replies[one.chosen].Answer
	if a.Kind == sim.UnansweredHost {
		a.Routes = []sim.Route{one.route}
	}
	key, entry = a.Stub()
	switch text, isText := answer.(string); {
	case answer == nil:
	case a.Kind == sim.UnansweredHost:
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
		what := fmt.Sprintf("%s from %s", one.route, one.advice.Subject)
		switch one.advice.Kind {
		case sim.UnansweredExec:
			what = fmt.Sprintf("the command %q", one.advice.Subject)
		case sim.UnansweredLog:
			what = "requests for the log of container " + one.advice.Subject
		}
		g := Guess{Text: "an empty answer to " + what, Why: "with which the " + q.scenario.Sample.GetKind() + " gets further", Stub: one.advice}
		if reply := one.replies[one.chosen]; reply.Answer != nil {
			g.Text, g.Details = "an answer to "+what, []string{fmt.Sprintf("%.200s", compactJSON(reply.Answer)), "from " + reply.From}
		}
		q.chooser.Guesses.Add(g)
	}
}
