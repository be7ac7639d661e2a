package diagnose

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A Failure is what an operator says about a sample that does not become ready.
type Failure struct {
	// Texts are the operator's own words, the most telling first. Each is one line.
	Texts []string
	// Callers is the call stack of the last log line, if the run recorded it.
	Callers []string
}

// maxLastWords is how many of its last log lines may explain why a process exits.
const maxLastWords = 3

// FailureOf returns the error with which the operator exits, rejects the sample or last fails to reconcile it.
func FailureOf(s *discover.Sample, r *simrun.Result) (f Failure) {
	add := func(text string) {
		text, _, _ = strings.Cut(strings.TrimSpace(text), "\n")
		if text != "" && !slices.ContainsFunc(f.Texts, func(known string) bool { return strings.Contains(known, text) }) {
			f.Texts = append(f.Texts, text)
		}
	}
	exits := slices.IndexFunc(r.Exits, func(e simrun.Exit) bool { return e.Process == s.Process() })
	if exits >= 0 {
		add(r.Exits[exits].Value)
	} else {
		add(refusal(r))
		add(statusProblem(s, r.Trace))
	}
	var logged []engine.Note
	worked := -1
	for i := range r.Trace.Steps {
		if step := &r.Trace.Steps[i]; exits < 0 && step.Point.Process == s.Process() && changesOthers(s, step) {
			worked = i
		}
	}
	for _, n := range slices.Backward(r.Trace.Notes) {
		if n.After > worked && n.Process == s.Process() && n.Source == lockstep.SourceLog && (exits >= 0 || n.Op == "error" || mentionsError.MatchString(n.Text)) {
			logged = append(logged, n)
		}
	}
	aboutSample := slices.DeleteFunc(slices.Clone(logged), func(n engine.Note) bool { return !strings.Contains(n.Key+" "+n.Text, s.GetName()) })
	if exits < 0 && (len(aboutSample) > 0 || len(f.Texts) > 0) { // any other error may be about a background task
		logged = aboutSample
	}
	for i, n := range logged[:min(len(logged), maxLastWords)] {
		if i == 0 {
			f.Callers = n.Callers
		}
		if i == 0 || exits >= 0 && n.At == logged[0].At && (n.Op == "error" || logged[0].Op != "error") {
			add(n.Text)
		}
	}
	return f
}

// refusal returns the answer with which the API server refused one of the user's requests, or "".
func refusal(r *simrun.Result) string {
	rejection := Rejection(r)
	for _, event := range r.Events {
		if event.Failed && rejection != "" && event.Step < len(r.Trace.Steps) {
			return r.Trace.Steps[event.Step].Outcome
		}
	}
	return rejection
}

// Words returns the words of the texts.
func (f Failure) Words() map[string]bool { return Words(strings.Join(f.Texts, "\n")) }

// KeepsFailing reports whether the operator logs one error after another for a sample, until the end of a run.
func KeepsFailing(s *discover.Sample, run *engine.Trace) bool { return repeatedError(s, run) != "" }
