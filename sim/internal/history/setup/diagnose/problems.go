package diagnose

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// StatusProblem returns the problem that the sample's status reports at the end of a run, or else the
// last Event about the sample if that is a warning, or "". A problem often means that the sample needs
// something that is missing, so that most of the operator's code did not run.
func StatusProblem(s *discover.Sample, run *engine.Trace) string {
	return shorten(statusProblem(s, run))
}

func statusProblem(s *discover.Sample, run *engine.Trace) string {
	var problem string
	for ref, content := range state.Written(s.Process(), run) {
		if isSample(s, ref) {
			problem = cmp.Or(problem, state.ProblemOf(content))
		}
	}
	return cmp.Or(problem, lastWarning(s, run))
}

// lastWarning returns the reason and message of the last Event about the sample if that is a warning.
func lastWarning(s *discover.Sample, run *engine.Trace) (warning string) {
	eachChange(run, func(process string, c *engine.Change) {
		if process != s.Process() || !strings.HasPrefix(c.Ref.Kind, "Event") || c.After == nil {
			return
		}
		event := c.After.Content()
		about := jsonobj.Map(event, "involvedObject")
		if about == nil { // the API events.k8s.io has other names for the object and the message
			about = jsonobj.Map(event, "regarding")
		}
		if about["kind"] != s.GetKind() || about["name"] != s.GetName() {
			return
		}
		if warning = ""; event["type"] == "Warning" {
			warning = jsonobj.String(event, "reason") + ": " + cmp.Or(jsonobj.String(event, "message"), jsonobj.String(event, "note"))
		}
	})
	return warning
}

// LoggedError returns the last error that the operator logged with the sample's name in it, provided
// that the operator changed nothing after the sample was created. Otherwise it returns "".
func LoggedError(s *discover.Sample, run *engine.Trace) string {
	created := slices.IndexFunc(run.Steps, func(step engine.Step) bool {
		return slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return isSample(s, c.Ref) })
	})
	if created < 0 || slices.ContainsFunc(run.Steps[created:], func(step engine.Step) bool {
		return step.Point.Process == s.Process() && len(step.Changes) > 0
	}) {
		return ""
	}
	for _, n := range slices.Backward(run.Notes) {
		if n.Process == s.Process() && n.Source == protocol.SourceLog && n.Op == "error" && n.After > created && strings.Contains(n.Text, s.GetName()) {
			return shorten(n.Text)
		}
	}
	return ""
}

// minRepeats is how many errors in a row show that the reconciles of an object do not succeed.
const minRepeats = 5

// mentionsError matches a log line about an error, whatever its level.
var mentionsError = regexp.MustCompile(`(?i)\berror\b`)

// repeatedError returns the last error that the operator logged with the sample's name in it, if it logged
// several after its last change of any object, and went on into the second half of the run. Otherwise it returns "".
func repeatedError(s *discover.Sample, run *engine.Trace) string {
	worked := 0
	for i := range run.Steps {
		if step := &run.Steps[i]; step.Point.Process == s.Process() && slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return isWork(c.Ref, c.After) }) {
			worked = i
		}
	}
	var logged []engine.Note
	for _, n := range run.Notes {
		if n.After > worked && n.Process == s.Process() && n.Source == protocol.SourceLog && strings.Contains(n.Text, s.GetName()) && isError(n) {
			logged = append(logged, n)
		}
	}
	if len(logged) < minRepeats || 2*logged[len(logged)-1].At < run.Steps[len(run.Steps)-1].At {
		return ""
	}
	return shorten(logged[len(logged)-1].Text)
}

// maxMessage is how many bytes of a message shorten keeps.
const maxMessage = 300

// shorten returns the first line of a message and cuts out the middle if it is long: a Go error starts
// with what failed and ends with the cause.
func shorten(text string) string {
	text, _, _ = strings.Cut(text, "\n")
	if over := len(text) - maxMessage; over > 0 {
		text = text[:maxMessage/2] + " … " + text[maxMessage/2+over:]
	}
	return strings.ToValidUTF8(text, "")
}
