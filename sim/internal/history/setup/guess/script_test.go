package guess

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// A setup lists the guesses that the scripted operator has got.
type setup []string

func (s setup) has(guess string) bool { return slices.Contains(s, guess) }

// A verdict is what happens to the sample in one run, and what the run lacks.
type verdict struct {
	ProbeOutcome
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
	return verdict{ProbeOutcome: ProbeOutcome{Score: Score{Stage: Admitted, State: coverage.Ready, Reached: 100}}}
}

// waiting returns the verdict on an admitted sample that does not become ready.
func waiting(reached int, needs ...need) verdict {
	return verdict{ProbeOutcome{Score: Score{Stage: Admitted, State: coverage.NeverReady, Reached: reached}}, needs}
}

func rejected(why string, needs ...need) verdict {
	v := verdict{ProbeOutcome{Score: Score{Stage: Rejected}, Shortfall: why, Rejection: why, Reasons: map[string]bool{}}, needs}
	for word := range strings.FieldsSeq(why) {
		v.Reasons[word] = true
	}
	return v
}

// searchOf returns the search for a scripted operator. Setups with a guess that begins with "--" run alone.
func searchOf(script func(setup) verdict) *GuessSearch[setup, verdict] {
	l := NewSpending(2)
	hasFlag := func(s setup) bool {
		return slices.ContainsFunc(s, func(guess string) bool { return strings.HasPrefix(guess, "--") })
	}
	return &GuessSearch[setup, verdict]{
		Case: func(s setup) (loop.Case, error) {
			return loop.Case{World: &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) { r.Result.Digest = script(s) }}}, nil
		},
		Measure: func(_ setup, r loop.CaseResult) (verdict, ProbeOutcome) {
			v, _ := r.Digest.(verdict)
			return v, v.ProbeOutcome
		},
		Needs: needsOf, SideBySide: func(a, b setup) bool { return !hasFlag(a) && !hasFlag(b) },
		Ledger: l, Reserve: l.Left / 2,
	}
}

func needsOf(s setup, v verdict) (all []Lack[setup, verdict]) {
	for _, n := range v.needs {
		all = append(all, Lack[setup, verdict]{Key: n.guesses[0], Speculative: n.speculative, Candidates: func() (candidates []Candidate[setup, verdict]) {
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
	*Spending
	// runs counts the probes, including speculative ones whose results were not used.
	runs int
}

func prepare(t *testing.T, jobs int, script func(setup) verdict) preparation {
	t.Helper()
	s, first := searchOf(script), script(nil)
	p := preparation{Spending: s.Ledger}
	p.runs = looptest.Do(t, jobs, func(task *loop.T) {
		for best := (&ProbedSetup[setup, verdict]{Attempt: first, ProbeOutcome: first.ProbeOutcome}); best != nil; {
			p.kept = best.Setup
			var err error
			best, err = s.Improve(task, best)
			task.Check(err)
		}
	})
	return p
}
