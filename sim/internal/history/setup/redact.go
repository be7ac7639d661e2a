package setup

import (
	"maps"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// Redact replaces the user's credentials in a text of the operator's: those in its pod, and in the answers.
func (as Answers) Redact(text string) string {
	s := as.subject
	pod := &s.Operator.Pod
	var args, named []any
	for _, arg := range pod.Args {
		args = append(args, arg)
	}
	for _, values := range []map[string]string{pod.Env, pod.Files} {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			named = append(named, map[string]any{"name": path.Base(name), "value": values[name]})
		}
	}
	known := []map[string]any{as.ChartValues(), {"args": args, "env": named}}
	for _, a := range slices.Concat(s.Answered, s.AnsweredSamples) {
		known = append(append(known, a.RepositoryObject.Object), Contents(a.with)...)
	}
	return bugreport.Redact(text, known...)
}
