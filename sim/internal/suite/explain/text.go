package explain

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

const (
	maxFrames = 3
	// stuckReconciles is how many reconciles in a row must change nothing for a key to count as stuck. A controller's own
	// writes cause a few such reconciles.
	stuckReconciles = 5
	// maxMessage is how many bytes of an error are shown. Its end has the cause, so the middle is left out.
	maxMessage = 360
)

// Lines returns the report as text, with details indented below their line. It returns nil for nil.
func (r *FailureReport) Lines() (lines []string) {
	if r == nil {
		return nil
	}
	lines = append(lines, r.failureLine())
	lines = append(lines, r.subjectLines()...)
	if len(r.DirectCall) > 0 {
		stack := r.DirectCall[0].Stack
		lines = append(lines, fmt.Sprintf("the test calls the code under test at %s, so no queue retries it; the last API calls in it:", stack[len(stack)-1]))
	}
	for _, a := range r.DirectCall {
		lines = append(lines, "  "+a.String())
	}
	for _, k := range r.Keys {
		lines = append(lines, k.lines()...)
	}
	if r.Unheeded != nil {
		lines = append(lines, "no key was enqueued after "+r.Unheeded.describe("every controller"))
	}
	for _, a := range r.Refused {
		lines = append(lines, "refused: "+a.String())
	}
	return lines
}

func (r *FailureReport) failureLine() string {
	at := check.FormatTime(r.At)
	if r.Place.File == "" { // the recording learns of such a failure only when the test has ended
		return fmt.Sprintf("the test ends %s after its start without a failed assertion, as with a SpecTimeout, so the steps below may be those of its clean-up", at)
	}
	return fmt.Sprintf("the test fails at %s, %s after its start, from which the times below count", r.Place, at)
}

func (r *FailureReport) subjectLines() []string {
	if r.Last == nil {
		return nil
	}
	label := "its last read: "
	if engine.IsWrite(r.Last.Verb) {
		label = "its last request: "
	}
	lines := []string{label + r.Last.String()}
	if r.IsAbsent {
		lines = append(lines, "  nothing has created such an object")
	}
	for _, w := range r.Writes {
		lines = append(lines, fmt.Sprintf("  last written by the %s %s: %s", w.Actor, w.when(), w))
	}
	if r.IsUnused && (len(r.Keys) > 0 || len(r.DirectCall) > 0) {
		lines = append(lines, "  the recording has no read or write of that object by the code under test")
	}
	if len(r.Finalizers) > 0 {
		lines = append(lines, "  its deletion waits for the finalizers "+strings.Join(r.Finalizers, ", "))
	}
	return lines
}

func (k KeyOutcome) lines() []string {
	controller := fmt.Sprintf("controller %q", k.Queue)
	fate := cmp.Or(k.Fate, k.Key+" was never enqueued during the test")
	if k.State == check.KeyWaits && k.Unchanging >= stuckReconciles { // more time is unlikely to help
		fate += fmt.Sprintf("; its last %d reconciles have changed no object", k.Unchanging)
	} else if k.State == check.KeyWaits {
		fate += "; the test fails before that"
	}
	lines := []string{controller + ": " + fate}
	for i, a := range k.Accesses {
		label := "  then: "
		if i == 0 {
			label = "  the last API calls of its last reconcile: "
		}
		if i == 0 && k.State == check.KeyInWork {
			label = "  its latest API calls: "
		}
		lines = append(lines, label+a.String())
	}
	if k.Error != "" {
		lines = append(lines, fmt.Sprintf("  the error of %s: %s", render.Plural(k.Repeats, "reconcile"), k.errorText()))
	}
	for _, u := range k.Unheeded {
		lines = append(lines, "  not enqueued after "+u.describe(controller))
	}
	return lines
}

// errorText abbreviates the message of a refusal that the error wraps, because the line of the request has that message.
func (k KeyOutcome) errorText() string {
	text := k.Error
	for _, a := range k.Accesses {
		if a.hasMessage() {
			text = strings.ReplaceAll(text, a.Reason, fmt.Sprintf("[the %d above]", a.Status))
		}
	}
	return shorten(text)
}

// describe says what was written, and why a receiver has not reacted.
func (u UnheededWrite) describe(receiver string) string {
	reason := "no controller watches that kind"
	if u.IsDelivered {
		reason = "the event arrived, and the watches, predicates or handlers of " + receiver + " left it out"
	} else if u.IsWatched {
		reason = "the event has reached no controller"
	}
	return fmt.Sprintf("the %s's %s %s%s: %s", u.Actor, u.action(), u.when(), u.result(), reason)
}

// String puts the API server's message last, so that a long one does not hide the source line.
func (a APIAccess) String() string {
	text := a.action() + a.result() + a.source()
	if a.hasMessage() {
		text += ": " + shorten(a.Reason)
	}
	return text
}

// hasMessage reports whether the API server's message adds to the status. A 404 only repeats the object's name, except for a
// create, where the namespace is missing.
func (a APIAccess) hasMessage() bool {
	return a.Reason != "" && (a.Status != http.StatusNotFound || a.Verb == "create")
}

func (a APIAccess) when() string {
	if a.At < 0 {
		return "before this test"
	}
	return "at " + check.FormatTime(a.At)
}

func (a APIAccess) action() string {
	verb := a.Verb
	if verb == suite.VerbRead && a.Object.Name == "" {
		verb = "cached list"
	} else if verb == suite.VerbRead {
		verb = "cached get"
	}
	key := a.Object.Key()
	if a.Object.Name == "" && a.Object.Namespace != "" {
		key = "in " + a.Object.Namespace
	}
	return strings.TrimSpace(fmt.Sprintf("%s of %s %s", verb, path.Join(a.Object.Kind, a.Subresource), key))
}

func (a APIAccess) result() string {
	switch {
	case a.Status >= http.StatusBadRequest:
		return fmt.Sprintf(" (%d %s)", a.Status, http.StatusText(a.Status))
	case a.FollowsDeletion:
		return " (after its deletion)"
	case a.Fields != "":
		return " (changes " + a.Fields + ")"
	case a.Change == engine.Deleted:
		return " (the object is gone)"
	case a.Change != "" || a.Verb == suite.VerbRead:
		return ""
	case a.Status == 0:
		return " (no response yet)"
	case engine.IsWrite(a.Verb):
		return " (changes nothing)"
	}
	return ""
}

// source names the line of a test, or the innermost functions of the code under test.
func (a APIAccess) source() string {
	if len(a.Stack) == 0 {
		return ""
	}
	if a.Actor == wire.ActorTest {
		return ", at " + a.Stack[0].String()
	}
	stack := filter(a.Stack, func(f wire.StackLine) bool { return !f.InTestFile() })
	if len(stack) == 0 {
		stack = a.Stack
	}
	var frames []string
	for i, f := range stack[:min(len(stack), maxFrames)] {
		place := f.String()
		if i > 0 && f.File == stack[i-1].File {
			place = fmt.Sprint("line ", f.Line)
		}
		frames = append(frames, fmt.Sprintf("%s (%s)", f.Function, place))
	}
	return ", in " + strings.Join(frames, ", from ")
}

func shorten(message string) string {
	message = strings.Join(strings.Fields(message), " ")
	if len(message) <= maxMessage {
		return message
	}
	return strings.ToValidUTF8(message[:maxMessage/2]+" … "+message[len(message)-maxMessage/2:], "")
}
