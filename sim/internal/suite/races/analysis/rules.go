package analysis

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A NamedRule gives a verdict if the runs have the evidence that its function names. E holds what several rules of a list need.
type NamedRule[E any] struct {
	Name  string
	Judge func(E) (_ ControlVerdict, holds bool)
}

// FirstVerdict returns the verdict of the first rule that holds. The last rule of a list must always hold.
func FirstVerdict[E any](rules []NamedRule[E], evidence E) ControlVerdict {
	for _, rule := range rules {
		if v, holds := rule.Judge(evidence); holds {
			return v.By(rule.Name)
		}
	}
	panic("no rule holds, although the last one must: " + rules[len(rules)-1].Name)
}

// By names the rule of a verdict, unless a rule of an inner list has given that verdict.
func (v ControlVerdict) By(rule string) ControlVerdict {
	v.Rule = cmp.Or(v.Rule, rule)
	return v
}

// Undecided returns the verdict for a failure whose class no run shows.
func Undecided(evidence ...string) ControlVerdict {
	return ControlVerdict{Class: races.Undecided, Evidence: evidence}
}

// Once returns the earlier answer to a question about the smallest schedule, or else asks it. Several stages need the same
// evidence, whose runs must not be paid twice. Each question has its own type of key, as with a context.
func Once[K comparable, T any](a *FailureAnalysis, question K, ask func() T) T {
	if answer, isKnown := a.answers[question]; isKnown {
		return answer.(T)
	}
	answer := ask()
	if a.answers == nil {
		a.answers = map[any]any{}
	}
	a.answers[question] = answer
	return answer
}
