package ask

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// An Asker asks the questions of one command.
type Asker struct {
	Log     *render.Log
	Subject *setup.OperatorUnderTest
	Guesses *setup.Guesses
	Loader  *setup.Loader
	// Asked are the questions so far. Kinds that wait for the same input share one.
	Asked []render.Question

	// blocked holds the question of each sample that waits for an answer.
	blocked map[*discover.Sample]*render.Question
}

// Ask asks about a sample if its best attempt shows that the operator lacks something. A sample that only never becomes
// ready gets no question, because a simulated pod may be all that it waits for.
func (k *Asker) Ask(t *loop.T, sample *discover.Sample, a *setup.Attempt) {
	if hasVerdict(a) && !a.Ready() && k.examine(sample, a.Stage, a.Result).isBlocked() {
		k.Insist(t, sample, a)
	}
}

// Insist asks about a sample whatever its attempt shows. It is for an operator of which no kind works.
func (k *Asker) Insist(t *loop.T, sample *discover.Sample, a *setup.Attempt) {
	if !hasVerdict(a) {
		return
	}
	result := a.Result
	if !t.Stopped() {
		// The attempt has run, so the scenario is valid. Without call stacks, the question only lacks some lines.
		if r, _ := k.Loader.Inspect(t, history.Creation(k.Subject.Operator, sample)); r != nil && r.Status == run.Judged {
			result = r
		}
	}
	if k.blocked == nil {
		k.blocked = map[*discover.Sample]*render.Question{}
	}
	q := k.examine(sample, a.Stage, result).question()
	k.blocked[sample] = &q
	if !slices.ContainsFunc(k.Asked, func(asked render.Question) bool { return wantSameInput(&asked, &q) }) {
		k.Asked = append(k.Asked, q)
		k.Log.Send(render.QuestionNotice(&q))
	}
}

func wantSameInput(a, b *render.Question) bool { return a.Type == b.Type && a.Name == b.Name }

func hasVerdict(a *setup.Attempt) bool { return a.Result != nil && a.Result.Status == run.Judged }

// Blocks reports whether a sample waits for an answer.
func (k *Asker) Blocks(sample *discover.Sample) bool {
	return k.blocked[sample] != nil || k.blocked[sample.Base] != nil
}

// About returns the questions that block some kinds, and the other questions.
func (k *Asker) About(kinds ...string) (blocking, others []render.Question) {
	for _, asked := range k.Asked {
		blocks := false
		for sample, q := range k.blocked {
			blocks = blocks || wantSameInput(&asked, q) && slices.Contains(kinds, sample.GetKind())
		}
		if blocks {
			blocking = append(blocking, asked)
		} else {
			others = append(others, asked)
		}
	}
	return blocking, others
}

// Step returns what the user should do about the questions, or "" if there are none.
func (k *Asker) Step() string {
	switch {
	case len(k.Asked) == 0 || k.Log.OnNotice == nil: // the questions about an earlier revision are not shown
		return ""
	case len(k.Asked) == 1:
		return "answer the question above, and run the command again"
	}
	return "answer the questions above, and run the command again"
}
