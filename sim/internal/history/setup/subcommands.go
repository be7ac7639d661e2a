package setup

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// maxSubcommands bounds the subcommands that are tried.
const maxSubcommands = 6

// subcommands returns the need for a subcommand, if the operator exits before it lists anything. Those that its output lists
// come first. A subcommand helps if the operator then reads the sample's kind, or goes on to ask for a flag.
func (p *proposer) subcommands(t *trial) []need {
	if p.subject.Started || !t.exitsAtStart() || setsFlag(t.setup.pod.Args, "subcommand") || listsAnything(t.trace) || diagnose.UnknownFlag(t.trace) != "" {
		return nil
	}
	listed := diagnose.Words(strings.Join(t.output(), "\n"))
	names := discover.Subcommands(p.subject.Operator)
	others := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return listed[name] })
	names = append(slices.DeleteFunc(names, func(name string) bool { return !listed[name] }), others...)
	return []need{{Key: "subcommand", Candidates: func() (all []candidate) {
		for _, name := range names[:min(len(names), maxSubcommands)] {
			c := withArgument(t, name, Guess{Why: "which is one of its subcommands, because the operator exits without one"})
			c.Usable = func(a *Attempt) bool {
				return a.exit() != nil || a.trace != nil && diagnose.RequestsKind(&a.Sample, a.trace)
			}
			all = append(all, c)
		}
		return all
	}}}
}

func listsAnything(run *engine.Trace) bool {
	return slices.ContainsFunc(run.Steps, func(step engine.Step) bool {
		return step.Point.Process == discover.ProgramName && step.Point.Verb == "list"
	})
}
