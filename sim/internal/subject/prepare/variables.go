package prepare

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// variables returns the needs for the environment variables that the operator names as it exits. A value stays if the
// operator then stops naming the variable.
func (p *proposer) variables(t *trial) (all []need) {
	if p.subject.Started || !t.exitsAtStart() {
		return nil
	}
	o := p.subject.Operator
	for _, name := range discover.MissingVariables(o, t.output()) {
		usable := endsComplaint(func(output []string) bool { return slices.Contains(discover.MissingVariables(o, output), name) })
		all = append(all, need{Key: "variable " + name, Candidates: func() (candidates []candidate) {
			for _, v := range discover.VariableValues(o, name) {
				g := Guess{Kind: GuessedVariable, Value: v.Arg, Text: "the variable " + v.Arg, Why: v.From + ", because the operator exits without it", Always: true}
				next := t.setup
				next.env, next.guesses = withVariable(next.env, v.Arg), slices.Concat(next.guesses, []Guess{g})
				candidates = append(candidates, candidate{What: g.Text, Setup: next, Usable: usable, Sufficient: true})
			}
			return candidates
		}})
	}
	return all
}

// withVariable returns a copy of an environment with an assignment of the form NAME=VALUE.
func withVariable(env map[string]string, assignment string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, env)
	name, value, _ := strings.Cut(assignment, "=")
	all[name] = value
	return all
}

// restoreVariables sets the stored variables, unless the installation or the user has come to set them.
func (ch *Chooser) restoreVariables() {
	s, pod := ch.Subject, &ch.Subject.Operator.Pod
	for _, v := range s.earlier.Env {
		name, value, _ := strings.Cut(v.Value, "=")
		if pod.Env[name] == "" && s.stored != nil {
			pod.Env = withVariable(pod.Env, v.Value)
		}
		if pod.Env[name] == value {
			ch.restoreGuess(Guess{Kind: GuessedVariable, Value: v.Value, Always: true}, v.storedGuess)
		}
	}
}
