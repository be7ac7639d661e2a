package oracle

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// The names of the oracles that compare runs. Other packages know an oracle of a contract only by its Traits.
const (
	PathIndependent       = check.PathIndependent
	Recovers              = check.Recovers
	Repairs               = check.Repairs
	CleansUp              = check.CleansUp
	RestartChangesNothing = check.RestartChangesNothing
)

// A Definition is what other packages may know of an oracle. Package judge has its check.
type Definition struct {
	// Name appears in the IDs of findings, and must not change.
	Name string
	// Order is lower for a more specific oracle. If two oracles see the same difference, the more specific one reports it.
	Order int
	// Holds is the message if nothing is found, and Fails the first line of the message otherwise.
	Holds, Fails string
	// SuitsCron is true if the oracle also applies to a sample with a cron schedule, whose children come and go.
	SuitsCron bool
	// HasExcuses is true if the oracle may find differences together with an Excuse.
	HasExcuses bool
	// Describe is set if the oracle is that of a contract.
	Describe func(Difference) Breach
	// Proposals, if set, returns histories that only this oracle judges, and that are queued among those of the actions.
	Proposals func(*history.Subject) []history.Proposal
	// Plan, if set, queues such histories too. It knows more about the subject, and can look at their results.
	Plan func(*Pass)
	// Traits tell other packages how to treat a violation.
	Traits Traits
}

// definitions lists the oracles by their order.
var definitions []Definition

// Register adds an oracle. Package judge calls it while it is initialized.
func Register(d Definition) {
	definitions = append(definitions, d)
	slices.SortFunc(definitions, func(a, b Definition) int { return cmp.Compare(a.Order, b.Order) })
}

// registered returns the definitions of all oracles.
func registered() []Definition {
	needJudge()
	return definitions
}

// named returns the oracle with a name, or the zero value for the name of any other check.
func named(name string) Definition {
	if i := slices.IndexFunc(definitions, func(d Definition) bool { return d.Name == name }); i >= 0 {
		return definitions[i]
	}
	if evaluate == nil && slices.ContainsFunc(check.Words.Words(), func(w syntax.Word) bool {
		o, is := w.New().(*check.Oracle)
		return is && o.Name == name
	}) {
		needJudge()
	}
	return Definition{}
}

// Summary returns a sentence that says what a violation of the named oracle means, or "" if there is no such oracle.
// It is the title of a finding for which nothing more specific is known.
func Summary(name string) string { return strings.TrimSuffix(named(name).Fails, ":") }

// JudgesEdits reports whether the named oracle blames a difference on an edit of the user.
func JudgesEdits(name string) bool { return name == PathIndependent || name == Recovers }
