package checklint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// allowAnnotation lists the fields of an object, or its kind, that the simulation may ignore without a warning.
const allowAnnotation = "vmreplay/allow-ignored"

// Ignored holds the inputs of a run that its fakes and databases do not implement.
type Ignored struct {
	// Warnings are about what the author of the scenario has written.
	Warnings []Warning
	// Notes are about what a controller has written, or what vmreplay has taken from the repository. The author cannot
	// remove such a field from the scenario, so a note fails nothing.
	Notes []string
}

// Ignored compares the inputs of a run with the statements of its components. If two components ignore the same field,
// the first is named. isAuthored is false for a scenario that vmreplay has written.
func (a *Analysis) Ignored(r *run.Result, components []*implemented.SupportStatement, isAuthored bool) Ignored {
	c := &inputCheck{Analysis: a, run: a.recordingOf(r.Trace), components: components, allowed: map[objectName][]string{}}
	written := scenarioInputs(r)
	for i := range written {
		c.readAnnotation(&written[i])
	}
	for i := range written {
		c.check(&written[i], isAuthored)
	}
	for in := range controllerInputs(r) {
		c.check(in, false)
	}
	return c.found
}

// An inputCheck collects the ignored inputs of one run.
type inputCheck struct {
	*Analysis
	run        *recording
	components []*implemented.SupportStatement
	allowed    map[objectName][]string // the entries of allowAnnotation, from all writes of the scenario to an object
	found      Ignored
}

func (c *inputCheck) readAnnotation(in *input) {
	for entry := range strings.SplitSeq(jsonobj.String(in.Content, "metadata", "annotations", allowAnnotation), ",") {
		c.allowed[in.name()] = append(c.allowed[in.name()], strings.TrimSpace(entry))
	}
}

func (c *inputCheck) check(in *input, isAuthored bool) {
	resource := c.resourceOf(in.Kind)
	if in.process != "" && resource.Internal { // the database itself has stored the controller's row
		return
	}
	in.Group = resource.Group
	var seen []string // the paths of the gaps; "" covers all others
	for _, component := range c.components {
		for _, gap := range component.Gaps(&in.ObjectWrite) {
			if slices.Contains(seen, "") || slices.Contains(seen, gap.Path) {
				continue
			}
			seen = append(seen, gap.Path)
			if !c.counts(in, gap) {
				continue
			}
			if at, isOwn := in.positionOf(gap.Path); isOwn && isAuthored {
				c.warn(at, component, in, gap)
			} else {
				c.note(component, in, gap)
			}
		}
	}
}

func (c *inputCheck) resourceOf(name string) *kind.Resource {
	i := slices.IndexFunc(c.resources, func(r kind.Resource) bool { return cmp.Or(r.Key, r.Kind) == name })
	if i < 0 { // the run has created the kind's CRD
		return &kind.Resource{}
	}
	return &c.resources[i]
}

// counts reports whether a gap matters in this run, and the author has not allowed it.
func (c *inputCheck) counts(in *input, gap implemented.FieldGap) bool {
	if slices.Contains(c.allowed[in.name()], gap.Field) {
		return false
	}
	if gap.OnlyIf == "" {
		return true
	}
	_, matters := c.firstTrue(c.run, gap.OnlyIf)
	return matters
}

// warn adds a warning. Reports show one warning for each position, so the gaps of a patch share a message.
func (c *inputCheck) warn(at scenario.Pos, by *implemented.SupportStatement, in *input, gap implemented.FieldGap) {
	message := fmt.Sprintf("%s: %s does not implement %s, so the verdict may be wrong; if that is meant, list %s in the object's annotation %s",
		in.name(), by.Component, gap.What, gap.Field, allowAnnotation)
	if i := slices.IndexFunc(c.found.Warnings, func(w Warning) bool { return w.Pos == at }); i >= 0 {
		c.found.Warnings[i].Message += "; also " + message
		return
	}
	c.found.Warnings = append(c.found.Warnings, Warning{Pos: at, Message: message, IsIgnoredInput: true})
}

// note adds a note. It names no object and no index, so that many objects with the same field give one note.
func (c *inputCheck) note(by *implemented.SupportStatement, in *input, gap implemented.FieldGap) {
	what := gap.What
	if gap.Path != "" {
		what = strings.Replace(what, gap.Path, gap.Field, 1) + " of the kind " + in.Kind
	}
	text := fmt.Sprintf("%s does not implement %s, which %s uses", by.Component, what, cmp.Or(in.process, "the scenario"))
	if !slices.Contains(c.found.Notes, text) {
		c.found.Notes = append(c.found.Notes, text)
	}
}
