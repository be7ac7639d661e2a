package diagnose

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Complaint is what an operator says about a sample that does not become ready.
type Complaint struct {
	// Texts are the operator's own words, the most telling first. Each is one line.
	Texts []string
	// Callers is the call stack of the last log line, if the run recorded it.
	Callers []callstack.Frame
}

// maxLastWords is how many of its last log lines may explain why a process exits.
const maxLastWords = 3

// ComplaintOf returns the error with which the operator exits, rejects the sample or last fails to reconcile it.
func ComplaintOf(s *discover.Sample, r *run.Result) (f Complaint) {
	var logged []engine.Note
	if i := slices.IndexFunc(r.Exits, func(e run.Exit) bool { return e.Process == s.Process() }); i >= 0 {
		f.add(r.Exits[i].Value)
		logged = lastWords(s.Process(), r.Trace)
	} else {
		f.add(refusal(r))
		f.add(statusProblem(s, r.Trace))
		logged = lastError(s, r.Trace, len(f.Texts) == 0)
	}
	for _, n := range logged {
		f.add(n.Text)
	}
	if len(logged) > 0 {
		f.Callers = callstack.ParseAll(logged[0].Callers)
	}
	return f
}

// add records the first line of a text. A structured log has the line breaks of a stack trace in escaped form.
func (f *Complaint) add(text string) {
	text, _, _ = strings.Cut(strings.TrimSpace(text), "\n")
	if before, _, hasStack := strings.Cut(text, `\n\t`); hasStack {
		text, _, _ = strings.Cut(before, `\n`)
	}
	if text != "" && !slices.ContainsFunc(f.Texts, func(known string) bool { return strings.Contains(known, text) }) {
		f.Texts = append(f.Texts, text)
	}
}

func isError(n engine.Note) bool { return n.Op == "error" || mentionsError.MatchString(n.Text) }

// lastWords returns what a process logged at the instant of its last line, the last line first. If some of those lines
// are errors, it leaves out the others, which are usually the help.
func lastWords(process string, run *engine.Trace) (lines []engine.Note) {
	for _, n := range slices.Backward(run.Notes) {
		if n.Process == process && n.Source == protocol.SourceLog && (len(lines) == 0 || n.At == lines[0].At) {
			lines = append(lines, n)
		}
	}
	if slices.ContainsFunc(lines, isError) {
		lines = slices.DeleteFunc(lines, func(n engine.Note) bool { return !isError(n) })
	}
	return lines[:min(len(lines), maxLastWords)]
}

// lastError returns the last error about a sample that the operator logged after its last change of another object, if
// there is one. With orAny, an error that does not name the sample will do, although it may be about a background task.
func lastError(s *discover.Sample, run *engine.Trace, orAny bool) (found []engine.Note) {
	worked := -1
	for i := range run.Steps {
		if step := &run.Steps[i]; step.Point.Process == s.Process() && changesOthers(s, step) {
			worked = i
		}
	}
	for _, n := range slices.Backward(run.Notes) {
		switch {
		case n.After <= worked || n.Process != s.Process() || n.Source != protocol.SourceLog || !isError(n):
		case strings.Contains(n.Key+" "+n.Text, s.GetName()):
			return []engine.Note{n}
		case orAny && found == nil:
			found = []engine.Note{n}
		}
	}
	return found
}

// refusal returns the answer with which the API server refused one of the user's requests, or "".
func refusal(r *run.Result) string {
	rejection := Rejection(r)
	for _, event := range r.Events {
		if event.Failed && rejection != "" && event.Step < len(r.Trace.Steps) {
			return r.Trace.Steps[event.Step].Outcome
		}
	}
	return rejection
}

// Words returns the words of the texts.
func (f Complaint) Words() map[string]bool { return Words(strings.Join(f.Texts, "\n")) }

// KeepsFailing reports whether the operator logs one error after another for a sample, until the end of a run.
func KeepsFailing(s *discover.Sample, run *engine.Trace) bool { return repeatedError(s, run) != "" }
