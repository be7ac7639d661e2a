package guess

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/loop/looptest"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// A setup lists the guesses that the scripted operator has got.
type setup []string

func (s setup) has(guess string) bool { return slices.Contains(s, guess) }

// A verdict is what happens to the sample in one run, and what the run lacks.
type verdict struct {
	Outcome
	needs []need
}

// A need has one candidate for each of its guesses. The other fields apply to all candidates.
type need struct {
	guesses                 []string
	speculative, sufficient bool
	gain                    int
	usable                  func(verdict) bool
}

// lacks returns one need for each guess.
func lacks(guesses ...string) (all []need) {
	for _, guess := range guesses {
		all = append(all, need{guesses: []string{guess}})
	}
	return all
}

func ready() verdict {
	return verdict{Outcome: Outcome{Score: Score{Stage: Admitted, State: coverage.Ready, Reached: 100}}}
}

// waiting returns the verdict on an admitted sample that does not become ready.
func waiting(reached int, needs ...need) verdict {
	return verdict{Outcome{Score: Score{Stage: Admitted, State: coverage.NeverReady, Reached: reached}}, needs}
}

func rejected(why string, needs ...need) verdict {
	v := verdict{Outcome{Score: Score{Stage: Rejected}, Shortfall: why, Rejection: why, Reasons: map[string]bool{}}, needs}
	for word := range strings.FieldsSeq(why) {
		v.Reasons[word] = true
	}
	return v
}

// searchOf returns the search for a scripted operator. Setups with a guess that begins with "--" run alone.
func searchOf(script func(setup) verdict) *Search[setup, verdict] {
	l := NewLedger(2)
	hasFlag := func(s setup) bool {
		return slices.ContainsFunc(s, func(guess string) bool { return strings.HasPrefix(guess, "--") })
	}
	return &Search[setup, verdict]{
		Case: func(s setup) (loop.Case, error) {
			return loop.Case{World: &looptest.World{Script: func(r *looptest.Run) { r.Result.Digest = script(s) }}}, nil
		},
		Measure: func(_ setup, r loop.Result) (verdict, Outcome) {
			v, _ := r.Digest.(verdict)
			return v, v.Outcome
		},
		Needs: needsOf, SideBySide: func(a, b setup) bool { return !hasFlag(a) && !hasFlag(b) },
		Ledger: l, Reserve: l.Left / 2,
	}
}

func needsOf(s setup, v verdict) (all []Need[setup, verdict]) {
	for _, n := range v.needs {
		all = append(all, Need[setup, verdict]{Key: n.guesses[0], Speculative: n.speculative, Candidates: func() (candidates []Candidate[setup, verdict]) {
			for _, guess := range n.guesses {
				candidates = append(candidates, Candidate[setup, verdict]{
					What: guess, Setup: append(slices.Clone(s), guess), Usable: n.usable, Sufficient: n.sufficient, Gain: n.gain,
				})
			}
			return candidates
		}})
	}
	return all
}

// A preparation is the outcome of keeping one helpful guess after another.
type preparation struct {
	kept setup
	*Ledger
	// runs counts the probes, including speculative ones whose results were not used.
	runs int
}

func prepare(t *testing.T, jobs int, script func(setup) verdict) preparation {
	t.Helper()
	s, first := searchOf(script), script(nil)
	p := preparation{Ledger: s.Ledger}
	p.runs = looptest.Do(t, jobs, func(task *loop.T) {
		for best := (&Trial[setup, verdict]{Attempt: first, Outcome: first.Outcome}); best != nil; {
			p.kept = best.Setup
			var err error
			best, err = s.Improve(task, best)
			task.Check(err)
		}
	})
	return p
}
