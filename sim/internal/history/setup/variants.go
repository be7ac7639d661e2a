package setup

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/replies"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A choice gives some questions another of their replies, by its index.
type choice map[*question]int

// swap makes the choice, and turns it into the one that undoes it.
func (c choice) swap() {
	for one, i := range c {
		c[one], one.chosen = one.chosen, i
	}
}

// choicesOf returns a choice for each reply but the first of each question. Those in which the pods differ come first.
// The first of these is also tried for all questions at once, because a role may help only with a list of members.
func choicesOf(questions []*question) []choice {
	var likely, perPod, fixed []choice
	together := choice{}
	for _, one := range questions {
		for i := 1; i < len(one.replies); i++ {
			switch {
			case !one.replies[i].PerPod:
				fixed = append(fixed, choice{one: i})
			case together[one] == 0:
				together[one], likely = i, append(likely, choice{one: i})
			default:
				perPod = append(perPod, choice{one: i})
			}
		}
	}
	if len(together) > 1 {
		likely = append(likely, together)
	}
	return slices.Concat(likely, perPod, fixed)
}

// involvesPods reports whether a choice selects or replaces a reply in which the pods differ.
func (c choice) involvesPods() bool {
	for one, i := range c {
		if one.replies[i].PerPod || one.reply().PerPod {
			return true
		}
	}
	return false
}

// improve tries the other replies to some questions, and keeps each that beats the best run so far. Once a run is
// healthy, the roles of the pods stay: a second leader would reach more code, but only the code that repairs it.
func (q *inquiry) improve(best Attempt, questions []*question) (Attempt, error) {
	for _, c := range choicesOf(questions) {
		if q.spent() || best.Healthy() && c.involvesPods() {
			continue
		}
		c.swap()
		next, err := q.run()
		if err != nil {
			return best, err
		}
		if next.answeredBetter(&best) {
			best = next
		} else {
			c.swap()
		}
	}
	return best, nil
}

// fitScaled replaces fixed replies that suit the sample but not a larger one. For example, a single pod may call itself
// the leader, but two may not.
func (q *inquiry) fitScaled(best Attempt) (Attempt, error) {
	choices := slices.DeleteFunc(choicesOf(q.questions), func(c choice) bool { return !c.involvesPods() })
	scaled := q.scaled()
	if len(choices) == 0 || scaled == nil || !best.Healthy() || slices.ContainsFunc(q.questions, func(one *question) bool { return one.reply().PerPod }) {
		return best, nil
	}
	if a := q.trial(scaled); a.Stage != guess.Admitted || a.Healthy() {
		return best, nil
	}
	for _, c := range choices {
		if q.spent() {
			break
		}
		c.swap()
		if a := q.trial(scaled); a.Healthy() {
			if next, err := q.run(); err != nil || next.Healthy() {
				return next, err
			}
		}
		c.swap()
	}
	q.reportUnsteady("the " + q.scenario.Sample.GetKind() + " with more replicas")
	return best, nil
}

// scaled returns the creation of the sample with more replicas, or nil. An edit of the running sample would not do,
// because a sample counts as ready if it has ever been.
func (q *inquiry) scaled() *history.Scenario {
	sample := q.scenario.Sample
	for _, sc := range history.ForSample(q.scenario.Operator, sample).Lifecycle {
		if !history.EndsWith[action.Edit](sc) {
			continue
		}
		change := sc.History.Steps[0].Action.(action.Edit).Changes[0]
		if _, isCount := change.Value.(int64); isCount {
			larger := *q.scenario
			larger.Name, larger.Sample = larger.Name+"-larger", sample.InMode(sample.Mode) // a copy
			larger.Sample.Unstructured.Object = delta.Apply(larger.Sample.Unstructured.Object, change)
			return &larger
		}
	}
	return nil
}

// reportUnsteady names the requests for which the source suggested replies, of which none made a run healthy.
func (q *inquiry) reportUnsteady(object string) {
	var details []string
	for _, one := range q.questions {
		if slices.ContainsFunc(one.replies, func(r replies.Reply) bool { return r.PerPod }) {
			details = append(details, fmt.Sprintf("%s: %d of %d replies were tried", one, len(one.tried), len(one.replies)))
		}
	}
	if len(details) > 0 && !q.chooser.Scope.Interrupted() && q.chooser.Log.FirstTime([2]string{"unsteady", object}) {
		q.chooser.Log.Notify(render.Warning, object+" becomes ready and steady with none of the derived replies; if they are the cause, "+
			"write a fake (see: vmreplay explain applications)", slices.Concat(details, slices.Compact(q.failures))...)
	}
}
