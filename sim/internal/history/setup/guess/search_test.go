package guess

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// inTurn returns an operator that asks for one guess after another, and is ready only with all of them.
func inTurn(guesses ...string) func(setup) verdict {
	return func(s setup) verdict {
		if i := slices.IndexFunc(guesses, func(guess string) bool { return !s.has(guess) }); i >= 0 {
			return waiting(50, lacks(guesses[i])...)
		}
		return ready()
	}
}

// reaching returns an operator that has one need, and that reaches more statements with some guesses.
func reaching(n need, more map[string]int) func(setup) verdict {
	return func(s setup) verdict {
		if len(s) == 0 {
			return waiting(50, n)
		}
		return waiting(50 + more[s[0]])
	}
}

// failingWith returns an operator that fails a check as soon as its Secret makes it ready.
func failingWith(invented bool) func(setup) verdict {
	return func(s setup) verdict {
		v := inTurn("secret")(s)
		if s.has("secret") {
			v.Failed, v.Invented = 1, invented
		}
		return v
	}
}

func TestTheSearchFindsWhatASampleLacks(t *testing.T) {
	for _, test := range []struct {
		name   string
		script func(setup) verdict
		kept   setup
		probes int
	}{
		{"nothing", inTurn(), nil, 0},
		{"a chain that pays off as a whole", inTurn("secret", "bucket", "endpoint", "url"), setup{"secret", "bucket", "endpoint", "url"}, 4},
		{"a chain that is too long", inTurn("a", "b", "c", "d", "e"), nil, maxChain},
		{"the best candidate of a need", reaching(need{guesses: []string{"a", "b", "c"}}, map[string]int{"a": 5, "b": 20, "c": 10}), setup{"b"}, 3},
		{"a statement or two", reaching(need{guesses: []string{"a"}}, map[string]int{"a": minGain - 1}), nil, 1},
		{"an optional object that gains too little", reaching(need{guesses: []string{"a"}, gain: 10}, map[string]int{"a": 9}), nil, 1},
		{"a guess without its intended effect", reaching(need{guesses: []string{"a"}, usable: func(verdict) bool { return false }}, map[string]int{"a": 40}), nil, 1},
		{"a flag that is enough without a better score", reaching(need{guesses: []string{"--a", "--b"}, sufficient: true}, nil), setup{"--a"}, 1},
		{"the repository's Secret, although a check then fails", failingWith(false), setup{"secret"}, 1},
		{"no invented Secret with which a check fails", failingWith(true), nil, 1},
		{"the first Secret that makes the sample healthy", func(s setup) verdict {
			if len(s) == 0 {
				return waiting(50, need{guesses: []string{"the repository's", "invented"}})
			}
			return ready()
		}, setup{"the repository's"}, 1},
		{"two reasons for one rejection", func(s setup) verdict {
			if missing := slices.DeleteFunc([]string{"account", "secret"}, s.has); len(missing) > 0 {
				return rejected("missing: "+strings.Join(missing, " "), lacks(missing...)...)
			}
			return ready()
		}, setup{"account", "secret"}, 2},
		{"no chain through a speculative need", func(s setup) verdict {
			v := inTurn("secret", "label")(s)
			if len(s) == 1 {
				v.needs[0].speculative = true
			}
			return v
		}, nil, 1},
		{"one probe for a need that stays", func(s setup) verdict {
			if s.has("useful") {
				return waiting(80, lacks("useless")...)
			}
			return waiting(50, lacks("useless", "useful")...)
		}, setup{"useful"}, 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := prepare(t, 1, test.script)
			if !slices.Equal(p.kept, test.kept) || p.Probes != test.probes || p.Exhausted {
				t.Errorf("want %q after %d probes, got %q and %+v", test.kept, test.probes, p.kept, p.Spending)
			}
			for _, jobs := range []int{2, 8} {
				if other := prepare(t, jobs, test.script); !reflect.DeepEqual(other, p) {
					t.Errorf("%d jobs choose %+v, and one chooses %+v", jobs, other, p)
				}
			}
		})
	}
}

// Each guess satisfies the operator in one respect, and the operator then asks for something else.
func TestAnInsatiableOperatorIsBounded(t *testing.T) {
	needsAfter := func(s setup) (all []need) {
		for i := range 40 {
			all = append(all, lacks(fmt.Sprint(s, i))...)
		}
		return all
	}
	const all = minKindBudget / minProbeCost
	for probes, script := range map[int]func(setup) verdict{
		all / 2: func(s setup) verdict { return rejected(fmt.Sprint("denied with ", s), needsAfter(s)...) }, // the rest is for other samples
		all:     func(s setup) verdict { return waiting(50, needsAfter(s)...) },
	} {
		if p := prepare(t, 1, script); p.kept != nil || p.Probes != probes || !p.Exhausted {
			t.Errorf("want no guess after %d probes, got %q and %+v", probes, p.kept, p.Spending)
		}
	}
}

// The operator needs two objects, and the webhook forbids the second.
func TestGuessesThatContradictEachOtherAreNamed(t *testing.T) {
	p := prepare(t, 1, func(s setup) verdict {
		if s.has("right") {
			return rejected("only one side is allowed")
		}
		return inTurn("left", "right")(s)
	})
	if want := []string{"right: only one side is allowed", "left: it does not help"}; p.kept != nil || !p.Harmful || !slices.Equal(p.Dropped, want) {
		t.Errorf("want no guess, and the harmful ones %q, got %q and %+v", want, p.kept, p.Spending)
	}
}

func TestOnlyAShortProbeHasAnotherBesideIt(t *testing.T) {
	for _, test := range []struct {
		guess       string
		steps, runs int
	}{{"secret", maxSpeculation, 2}, {"secret", maxSpeculation + 1, 1}, {"--flag", 0, 1}} {
		p := prepare(t, 2, func(s setup) verdict {
			v := waiting(50, lacks(test.guess, "second", "third")...)
			if v.Steps = test.steps; len(s) > 0 {
				return ready()
			}
			return v
		})
		if p.runs != test.runs || p.Probes != 1 {
			t.Errorf("%s in %d steps: want %d runs of which one is paid for, got %d and %d", test.guess, test.steps, test.runs, p.runs, p.Probes)
		}
	}
}

func TestAFailedBuildEndsTheSearch(t *testing.T) {
	script, failed := inTurn("secret", "key"), errors.New("the operator does not compile")
	s := searchOf(script)
	caseOf := s.Case
	s.Case = func(with setup) (loop.Case, error) {
		if with.has("key") {
			return loop.Case{}, failed
		}
		return caseOf(with)
	}
	err := new(loop.Loop).Do(t.Context(), func(task *loop.T) {
		_, err := s.Improve(task, &ProbedSetup[setup, verdict]{Attempt: script(nil), ProbeOutcome: script(nil).ProbeOutcome})
		task.Check(err)
	})
	if !errors.Is(err, failed) {
		t.Errorf("want the error from the middle of the chain, got %v", err)
	}
}

// The budget counts steps, so an operator that polls gets fewer probes than a quiet one.
func TestLongProbesAreFew(t *testing.T) {
	const steps = 5000
	l := NewSpending(3)
	for l.Affords(steps, 0) {
		l.Pay(steps)
	}
	if l.Probes != 1 || !l.Exhausted {
		t.Errorf("want one probe of %d steps, got %+v", steps, l)
	}
}
