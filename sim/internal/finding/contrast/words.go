package contrast

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// maxValueLength is the length of the longest value in a sentence. A longer one is left out and not clipped, because a part
// of a secret would escape the masks.
const maxValueLength = 40

// A verb has the forms that follow "did not" and "which".
type verb struct{ base, past string }

var verbs = map[operation]verb{
	creates: {"create", "created"}, deletes: {"delete", "deleted"}, releases: {"remove", "removed"}, sets: {"set", "set"}, clears: {"remove", "removed"},
}

func nameOf(ref engine.Ref) string { return state.BareKind(ref.Kind) + " " + ref.Key() }

// complement returns what follows the verb of one of the run's effects: "spec.replicas of Deployment default/shop to 2".
func (h *history) complement(e effect) string {
	text := nameOf(e.object)
	switch e.operation {
	case releases:
		text = fmt.Sprintf("the finalizer %s of %s", e.value, text)
	case sets:
		text = fmt.Sprintf("%s of %s to %s", e.path, text, e.shownValue())
	case clears:
		text = fmt.Sprintf("%s of %s", e.path, text)
	}
	if h.isRepeated(e) {
		text += " again"
	}
	return text
}

func (e effect) shownValue() string {
	switch {
	case e.object.Kind == "Secret":
		return "(hidden)"
	case len(e.value) > maxValueLength || strings.ContainsAny(e.value, "\r\n"):
		return "…"
	case e.value == "":
		return `""`
	}
	return e.value
}

// gist returns the shortest complement of an effect, for the label in a timeline.
func (e effect) gist() string {
	switch e.operation {
	case releases:
		return "the finalizer"
	case sets, clears:
		return e.path
	}
	return "the " + state.BareKind(e.object.Kind)
}

var eventNouns = map[string]string{engine.Added: "creation", engine.Modified: "change", engine.Deleted: "deletion"}

// describeEvent names a watch event by the write that it reports: `the change of Pod default/a by the event "edited"`.
func (h *history) describeEvent(step int) string {
	s := &h.Trace.Steps[step]
	object := engine.ParseKey(s.Point.Kind, s.Point.Object)
	text := fmt.Sprintf("the %s of %s", eventNouns[s.Point.Detail], nameOf(object))
	for i := step; i >= 0 && h.Trace.Steps[i].At >= s.Raised; i-- {
		writer := &h.Trace.Steps[i]
		if writer.At == s.Raised && slices.ContainsFunc(writer.Changes, func(c engine.Change) bool { return c.Ref == object }) {
			return text + " by " + h.describeWriter(i)
		}
	}
	return text
}

func (h *history) describeWriter(step int) string {
	process := h.Trace.Steps[step].Point.Process
	if process != engine.User {
		return process
	}
	for _, e := range h.Events {
		if name := h.Scenario.Timeline[e.Index].Name; e.Step == step && name != "" {
			return fmt.Sprintf("the event %q", name)
		}
	}
	return "the scenario"
}
