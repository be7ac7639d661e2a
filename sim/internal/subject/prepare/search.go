package prepare

import (
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

const (
	// minGain is how many more statements a guess must reach if it does not make the run healthier. Finding an
	// optional object always reaches a statement or two.
	minGain = 3
	// maxChain is how many guesses may be needed before the first one pays off.
	maxChain = 4
)

// The budget of the search is counted in steps, so that it is the same on every machine. A step takes about a
// millisecond of CPU time.
const (
	// totalBudget is divided among the kinds, but each gets at least minKindBudget.
	totalBudget, minKindBudget = 16000, 8000
	// minProbeCost stands for the start of the operator. It limits the number of short probes.
	minProbeCost = 250
	// maxSpeculation is the cost of the longest probe that may run before the search knows that it needs the result.
	maxSpeculation = 1500
)

// A setup holds the inputs that a guess can change. It is a value: a guess changes a copy.
type setup struct {
	sample     discover.Sample
	args       []string
	env        map[string]string
	neighbours []any
	// guesses are the flags and neighbours that have not been announced yet. The sample holds the guessed objects.
	guesses []Guess
	// invented reports that the setup has a new guess whose content the operator might reasonably reject.
	invented bool
}

// A trial is a setup and its run.
type trial struct {
	setup setup
	Attempt
}

// A need is something that a run lacked, such as a Secret or one of its keys.
type need struct {
	// key identifies the need in different runs.
	key string
	// speculative reports that the run shows no sign of the need. No chain of guesses continues with it.
	speculative bool
	// candidates returns the ways to satisfy the need, the likeliest first.
	candidates func() []candidate
}

// A candidate is a setup with one more guess.
type candidate struct {
	// what names the guess.
	what  string
	setup setup
	// usable, if set, reports whether the guess had the intended effect in a run.
	usable func(*Attempt) bool
	// sufficient keeps a usable guess although the score may not change. An operator that has got one of its two
	// required flags still exits, for example.
	sufficient bool
	// gain replaces minGain if it is larger.
	gain int

	need string // the key of the need
}

// A prober runs setups side by side. It returns one attempt for each.
type prober interface {
	probe(setups []setup) ([]Attempt, error)
}

// A ledger records what the search for one kind has spent and learned.
type ledger struct {
	// left is the remaining budget, and probes the number of probes that have been paid for.
	left, probes int
	// exhausted reports that a candidate was left out for lack of budget.
	exhausted bool
	// tried holds the needs whose candidates have had their probes.
	tried map[triedNeed]bool
	// dropped describes the guesses that did not help. harmful reports that one of them kept a sample from being
	// admitted.
	dropped []string
	harmful bool
}

type triedNeed struct {
	sample string
	stage  Stage
	key    string
}

func newLedger(kinds int) *ledger {
	return &ledger{left: max(minKindBudget, totalBudget/max(kinds, 1)), tried: map[triedNeed]bool{}}
}

// cost returns what a probe like a costs. A run that hangs takes far longer than any other.
func (a *Attempt) cost() int {
	if a.Result != nil && a.Stage == NoVerdict {
		return MaxProbeSteps
	}
	return max(a.Steps, minProbeCost)
}

// affords reports whether a probe like a leaves the given reserve.
func (l *ledger) affords(a *Attempt, reserve int) bool {
	enough := l.left-a.cost() >= reserve
	l.exhausted = l.exhausted || !enough
	return enough
}

func (l *ledger) pay(a *Attempt) { l.left, l.probes = l.left-a.cost(), l.probes+1 }

// A search looks for the next guess that helps a sample. It probes the candidates in their order, and pays only for
// the probes whose results it uses.
type search struct {
	prober prober
	// needs returns what a run lacked, the most certain first.
	needs  func(*trial) []need
	ledger *ledger
	// reserve is the part of the budget that this search must leave for the other samples of the kind.
	reserve int
}

// improve returns a trial that beats start, with one more guess or a chain of guesses. It returns nil if there is none.
func (s *search) improve(start *trial) (*trial, error) {
	needs := slices.DeleteFunc(s.needs(start), func(n need) bool { return s.ledger.tried[start.tried(n.key)] })
	return s.extend(start, start, needs, nil)
}

func (t *trial) tried(key string) triedNeed {
	return triedNeed{t.Sample.From + " " + t.Sample.GetName(), t.Stage, key}
}

// extend tries the candidates for the needs of from, and returns the best one for the first need that has a candidate
// which beats start. chain holds the keys of the needs that lead from start to from.
func (s *search) extend(start, from *trial, needs []need, chain []string) (best *trial, err error) {
	var ahead []Attempt
	candidates := s.candidatesOf(needs)
	for i, c := range candidates {
		if best != nil && (c.need != candidates[i-1].need || best.Healthy() || c.sufficient) || !s.affords(start, from) {
			break
		}
		if len(ahead) == 0 {
			if ahead, err = s.prober.probe(s.batch(from, candidates[i:])); err != nil {
				return nil, err
			}
		}
		next := &trial{c.setup, ahead[0]}
		ahead = ahead[1:]
		s.ledger.pay(&next.Attempt)
		if len(chain) == 0 {
			s.ledger.tried[start.tried(c.need)] = true
		}
		kept, err := s.judge(start, from, next, &c, chain)
		if err != nil {
			return nil, err
		}
		if kept == nil {
			s.drop(&c, from, next)
		} else if best == nil || kept.beats(best, minGain) {
			best = kept
		}
	}
	return best, nil
}

// affords reports whether another probe from a trial is within the budget. An admitted sample may spend the reserve.
func (s *search) affords(start, from *trial) bool {
	if start.Stage == Admitted {
		return s.ledger.affords(&from.Attempt, 0)
	}
	return s.ledger.affords(&from.Attempt, s.reserve)
}

// candidatesOf returns the candidates for some needs. It stops once there are more than the budget can pay for.
func (s *search) candidatesOf(needs []need) (all []candidate) {
	for _, n := range needs {
		if len(all) > max(s.ledger.left, 0)/minProbeCost {
			break
		}
		for _, c := range n.candidates() {
			c.need = n.key
			all = append(all, c)
		}
	}
	return all
}

// batch returns the setup of the first candidate, and that of the second if it can run beside the first. Two runs at
// a time are enough, because a later result is rarely needed. Runs with other arguments or variables need other processes.
func (s *search) batch(from *trial, candidates []candidate) []setup {
	first := candidates[0].setup
	if len(candidates) > 1 && from.cost() <= maxSpeculation {
		if second := candidates[1].setup; slices.Equal(first.args, second.args) && maps.Equal(first.env, second.env) {
			return []setup{first, second}
		}
	}
	return []setup{first}
}

// judge returns next if its candidate helps, or the end of a chain that begins with it and helps, or nil. A guess may
// only reveal the next need: given its Secret, an operator may go on to complain about a key.
func (s *search) judge(start, from, next *trial, c *candidate, chain []string) (*trial, error) {
	switch {
	case c.usable != nil && !c.usable(&next.Attempt):
		return nil, nil
	case c.sufficient || next.beats(start, max(c.gain, minGain)):
		return next, nil
	case next.Stage == NoVerdict || len(chain)+1 == maxChain || c.gain > 0:
		return nil, nil
	}
	chain = append(slices.Clone(chain), c.need)
	needs := slices.DeleteFunc(s.needs(next), func(n need) bool { return n.speculative || slices.Contains(chain, n.key) })
	if !rejectedForLess(from, next) {
		known := s.needs(from)
		needs = slices.DeleteFunc(needs, func(n need) bool {
			return slices.ContainsFunc(known, func(old need) bool { return old.key == n.key })
		})
		needs = needs[:min(len(needs), 1)]
	}
	return s.extend(start, next, needs, chain)
}

// beats is like Score.Beats. A check that fails with nothing but the repository's own objects is a finding, and does
// not count against them.
func (t *trial) beats(old *trial, gain int) bool {
	score := t.Score
	if !t.setup.invented {
		score.Failed = min(score.Failed, old.Failed)
	}
	return score.Beats(old.Score, gain)
}

// rejectedForLess reports whether a guess has removed one of several reasons for a rejection. The others may then
// be worth another try, although none is new.
func rejectedForLess(from, next *trial) bool {
	if from.Stage != Rejected || next.Stage != Rejected {
		return false
	}
	remaining := diagnose.Words(next.rejection)
	for word := range diagnose.Words(from.rejection) {
		if !remaining[word] {
			return true
		}
	}
	return false
}

// drop records a guess that did not help.
func (s *search) drop(c *candidate, from, next *trial) {
	outcome := "it does not help"
	if next.Stage < from.Stage || next.Stage == Rejected && next.rejection != from.rejection {
		outcome = next.Shortfall()[0]
	}
	s.ledger.harmful = s.ledger.harmful || next.Stage < from.Stage
	if line := fmt.Sprintf("%s: %s", c.what, outcome); !slices.Contains(s.ledger.dropped, line) {
		s.ledger.dropped = append(s.ledger.dropped, line)
	}
}
