package setup

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
)

const (
	// maxNamedReads bounds the missing reads that get candidates because the operator's error names them.
	maxNamedReads = 8
	// maxUnnamedReads is how many of the operator's last missing reads get candidates although its error names none.
	maxUnnamedReads = 2
	// maxLastLines is how many of a process's last lines may say what it lacks.
	maxLastLines = 8
)

// podInputs returns the needs for the variables and files that a failing operator looked for and did not find.
func (p *proposer) podInputs(t *trial) (all []need) {
	if t.trace == nil || t.Ready() {
		return nil
	}
	failure := diagnose.ComplaintOf(&t.Sample, t.Result)
	words := failure.Words()
	if t.exit() != nil {
		words = lastWords(t.output())
	} else if len(failure.Texts) == 0 {
		return nil
	}
	missing := slices.DeleteFunc(diagnose.MissingReads(diagnose.ReadsOf(p.subject.Operator, t.Result)), func(r diagnose.Read) bool {
		_, isSet := t.setup.pod.Env[r.Name]
		return r.Type != diagnose.File && (r.Type != diagnose.Variable || isSet && !r.IsNamedIn(words) || AnswersOf(p.subject).setVariable(r.Name))
	})
	suspects := slices.DeleteFunc(slices.Clone(missing), func(r diagnose.Read) bool { return !r.IsNamedIn(words) })
	named := len(suspects) > 0
	if suspects = suspects[:min(len(suspects), maxNamedReads)]; !named {
		suspects = slices.DeleteFunc(missing, func(r diagnose.Read) bool { return !r.Direct })
		suspects = suspects[max(0, len(suspects)-maxUnnamedReads):]
		slices.Reverse(suspects)
	}
	for i := range suspects {
		if r := &suspects[i]; r.Type == diagnose.Variable {
			all = append(all, p.variable(t, r, named))
		} else {
			all = append(all, p.file(t, r, named))
		}
	}
	return all
}

// lastWords returns the words of the last lines of an output.
func lastWords(output []string) map[string]bool {
	return diagnose.Words(strings.Join(output[max(0, len(output)-maxLastLines):], "\n"))
}

// isSurpassedBy reports whether a gets the sample started, admitted or ready, which t does not. An input that no error
// names must do that much, because almost any value makes some more statements run.
func (t *trial) isSurpassedBy(a *Attempt) bool { return a.Stage > t.Stage || a.Ready() && !t.Ready() }

// failing says in a verb what the operator does in the trial.
func (t *trial) failing() string {
	if t.exit() != nil {
		return "exits"
	}
	return "fails"
}
