// Package guess searches for the guesses that get an operator further with a sample.
//
// Suppose that a webhook rejects a Backup because its Secret is missing. The caller derives a Lack from that run, with a
// Candidate for each Secret that might do. A GuessSearch asks the loop for a probe of each candidate, and keeps the one with
// the best Score. If the webhook only goes on to ask for a key of the Secret, the candidate begins a chain that must pay
// off as a whole. A Spending bounds the steps of all probes.
//
// The package knows neither what a setup is nor how it runs. In its types, S is the caller's setup, and A is the caller's
// record of an attempt with a setup.
package guess

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

const (
	// minGain is how many more statements a guess must reach if it does not make the run healthier. Finding an
	// optional object always reaches a statement or two.
	minGain = 3
	// maxChain is how many guesses may be needed before the first one pays off.
	maxChain = 4
	// maxSpeculation is the length of the longest probe that may run before the search knows that it needs the result.
	maxSpeculation = 1500
)

// A ProbedSetup is a setup and its probe.
type ProbedSetup[S, A any] struct {
	Setup   S
	Attempt A
	ProbeOutcome
}

// A Lack is something that a run lacked, such as a Secret or one of its keys.
type Lack[S, A any] struct {
	// Key identifies the lack in different runs.
	Key string
	// Speculative reports that the run shows no sign of the need. No chain of guesses continues with it.
	Speculative bool
	// Candidates returns the ways to satisfy the need, the likeliest first.
	Candidates func() []Candidate[S, A]
}

// A Candidate is a setup with one more guess.
type Candidate[S, A any] struct {
	// What names the guess.
	What  string
	Setup S
	// Usable, if set, reports whether the guess had the intended effect in a run.
	Usable func(A) bool
	// Sufficient keeps a usable guess although the score may not change. An operator that has got one of its two
	// required flags still exits, for example.
	Sufficient bool
	// Gain replaces minGain if it is larger.
	Gain int

	need string // the key of the need
}

// A GuessSearch looks for the next guess that helps a sample. It probes the candidates in their order, and pays only for
// the probes whose results it uses.
type GuessSearch[S, A any] struct {
	// Case returns the probe of a setup, and Measure reads its result.
	Case    func(S) (loop.Case, error)
	Measure func(S, loop.CaseResult) (A, ProbeOutcome)
	// Needs returns what an attempt lacked, the most certain first.
	Needs func(S, A) []Lack[S, A]
	// SideBySide reports whether the probes of two setups can run at the same time.
	SideBySide func(S, S) bool
	Ledger     *Spending
	// Reserve is the part of the budget that this search must leave for the other samples of the kind.
	Reserve int
}

// Improve returns a trial that beats start, with one more guess or a chain of guesses. It returns nil if there is none.
func (s *GuessSearch[S, A]) Improve(t *loop.T, start *ProbedSetup[S, A]) (*ProbedSetup[S, A], error) {
	needs := slices.DeleteFunc(s.Needs(start.Setup, start.Attempt), func(n Lack[S, A]) bool { return s.Ledger.tried[start.tried(n.Key)] })
	return s.extend(t, start, start, needs, nil)
}

// extend tries the candidates for the needs of from, and returns the best one for the first need that has a candidate
// which beats start. chain holds the keys of the needs that lead from start to from.
func (s *GuessSearch[S, A]) extend(t *loop.T, start, from *ProbedSetup[S, A], needs []Lack[S, A], chain []string) (best *ProbedSetup[S, A], err error) {
	var ahead []loop.CaseResult
	candidates := s.candidatesOf(needs)
	for i, c := range candidates {
		if best != nil && (c.need != candidates[i-1].need || best.Healthy() || c.Sufficient) || !s.affords(start, from) {
			break
		}
		if len(ahead) == 0 {
			if ahead, err = s.probe(t, from, candidates[i:]); err != nil {
				return nil, err
			}
		}
		next := &ProbedSetup[S, A]{Setup: c.Setup}
		next.Attempt, next.ProbeOutcome = s.Measure(c.Setup, ahead[0])
		ahead = ahead[1:]
		s.Ledger.Pay(next.Steps)
		if len(chain) == 0 {
			s.Ledger.tried[start.tried(c.need)] = true
		}
		kept, err := s.judge(t, start, from, next, &c, chain)
		if err != nil {
			return nil, err
		}
		if kept == nil {
			s.Ledger.drop(c.What, &from.ProbeOutcome, &next.ProbeOutcome)
		} else if best == nil || kept.beats(&best.ProbeOutcome, minGain) {
			best = kept
		}
	}
	return best, nil
}

// affords reports whether another probe from a trial is within the budget. An admitted sample may spend the reserve.
func (s *GuessSearch[S, A]) affords(start, from *ProbedSetup[S, A]) bool {
	if start.Stage == Admitted {
		return s.Ledger.Affords(from.Steps, 0)
	}
	return s.Ledger.Affords(from.Steps, s.Reserve)
}

// candidatesOf returns the candidates for some needs. It stops once there are more than the budget can pay for.
func (s *GuessSearch[S, A]) candidatesOf(needs []Lack[S, A]) (all []Candidate[S, A]) {
	for _, n := range needs {
		if len(all) > max(s.Ledger.Left, 0)/minProbeCost {
			break
		}
		for _, c := range n.Candidates() {
			c.need = n.Key
			all = append(all, c)
		}
	}
	return all
}

// probe runs the first candidate, and the second if it can run beside the first. Two runs at a time are enough, because
// a later result is rarely needed.
func (s *GuessSearch[S, A]) probe(t *loop.T, from *ProbedSetup[S, A], candidates []Candidate[S, A]) (_ []loop.CaseResult, err error) {
	cases := make([]loop.Case, 1, 2)
	if len(candidates) > 1 && from.Steps <= maxSpeculation && s.SideBySide(candidates[0].Setup, candidates[1].Setup) {
		cases = cases[:2]
	}
	for i := range cases {
		if cases[i], err = s.Case(candidates[i].Setup); err != nil {
			return nil, err
		}
	}
	return t.Run(cases...), nil
}

// judge returns next if its candidate helps, or the end of a chain that begins with it and helps, or nil. A guess may
// only reveal the next need: given its Secret, an operator may go on to complain about a key.
func (s *GuessSearch[S, A]) judge(t *loop.T, start, from, next *ProbedSetup[S, A], c *Candidate[S, A], chain []string) (*ProbedSetup[S, A], error) {
	switch {
	case c.Usable != nil && !c.Usable(next.Attempt):
		return nil, nil
	case c.Sufficient || next.beats(&start.ProbeOutcome, max(c.Gain, minGain)):
		return next, nil
	case next.Stage == NoVerdict || len(chain)+1 == maxChain || c.Gain > 0:
		return nil, nil
	}
	chain = append(slices.Clone(chain), c.need)
	needs := slices.DeleteFunc(s.Needs(next.Setup, next.Attempt), func(n Lack[S, A]) bool { return n.Speculative || slices.Contains(chain, n.Key) })
	if !next.rejectedForLess(&from.ProbeOutcome) {
		known := s.Needs(from.Setup, from.Attempt)
		needs = slices.DeleteFunc(needs, func(n Lack[S, A]) bool {
			return slices.ContainsFunc(known, func(old Lack[S, A]) bool { return old.Key == n.Key })
		})
		needs = needs[:min(len(needs), 1)]
	}
	return s.extend(t, start, next, needs, chain)
}
