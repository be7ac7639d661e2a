package setup

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// variable returns the need for an environment variable that the operator has read. If the operator exits and names the
// variable, a value stays as soon as the operator stops naming it.
func (p *proposer) variable(t *trial, read *diagnose.Read, named bool) need {
	usable, sufficient := t.isSurpassedBy, named && t.exitsAtStart()
	if sufficient {
		usable = endsComplaint(func(output []string) bool { return read.IsNamedIn(lastWords(output)) })
	} else if named {
		usable = nil
	}
	return need{Key: read.String(), Speculative: !named, Candidates: func() (all []candidate) {
		for _, v := range discover.VariableValues(p.subject.Operator, read.Name) {
			g := Guess{Kind: GuessedVariable, Value: v.Arg, Text: "the variable " + v.Arg, Why: v.From + ", because the operator " + t.failing() + " without it", Always: true}
			next := t.setup
			next.pod.Env, next.guesses = withVariable(next.pod.Env, v.Arg), slices.Concat(next.guesses, []Guess{g})
			all = append(all, candidate{What: g.Text, Setup: next, Usable: usable, Sufficient: sufficient})
		}
		return all
	}}
}

// withVariable returns a copy of an environment with an assignment of the form NAME=VALUE.
func withVariable(env map[string]string, assignment string) map[string]string {
	name, value, _ := strings.Cut(assignment, "=")
	return operator.WithEntry(env, name, value)
}

// restoreVariables sets the stored variables, unless the installation or the user has come to set them.
func (ch *Chooser) restoreVariables() {
	s, pod := ch.Subject, &ch.Subject.Operator.Pod
	for _, v := range s.earlier.Env {
		name, value, _ := strings.Cut(v.Value, "=")
		if pod.Env[name] == "" && s.stored != nil && !AnswersOf(s).setVariable(name) {
			pod.Env = withVariable(pod.Env, v.Value)
		}
		if pod.Env[name] == value {
			ch.restoreGuess(Guess{Kind: GuessedVariable, Value: v.Value, Always: true}, v.storedGuess)
		}
	}
}
