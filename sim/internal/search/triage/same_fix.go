package triage

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A kinship is what failures with different IDs have in common if one change of the code fixes them all. For example, a
// condition that lets an operator build a pod only once keeps both its image and its labels from being updated.
type kinship struct {
	// class is an act or a class of mistakes. where is a place in the code or a ServiceAccount. what is a kind, a
	// request, a condition or an API group.
	class, where, what string
}

// kinshipOf returns the kinship of a failure. ok is false if the failure has none.
func kinshipOf(f *finding.Finding) (_ kinship, ok bool) {
	if f.Diagnosis == nil {
		return kinship{}, false
	}
	m, result := f.Marked, f.Diagnosis.Run
	position := fmt.Sprintf("%s:%d", m.File, m.Line)
	writer, kept := f.Diagnosis.Writer, keptAfterRemoval(f)
	switch d := result.FirstDenial(); {
	case kept != "" && writer.File != "" && m.Act != cause.IgnoresEvent && m.Act != cause.Skips:
		// The marked lines build the fields, but the one update that they all pass is what fails to remove them.
		return kinship{ids.RemovalIgnored, fmt.Sprintf("%s:%d", writer.File, writer.Line), kept}, true
	case f.Cause.Check == check.NoForbidden && d != nil:
		// The core group has resources for every purpose, but the rule for any other group usually lists all that it has.
		return kinship{ids.Denied, d.User, d.Permission.Group}, d.Permission.Group != ""
	case (m.Act == cause.Skips || m.Act == cause.SkipsField) && m.Condition != "" && m.Failed == "" && m.Stale == "":
		return kinship{ids.Decides, position, m.Condition}, true
	case m.Act == cause.DropsError && m.Failed != "":
		return kinship{ids.DropsError, m.File + " " + m.Function, m.Failed}, true
	case m.Act == cause.Repeats && m.Failed == "":
		return kinship{ids.Repeats, position, m.Request}, m.File != ""
	case m.Act == cause.IgnoresEvent:
		for _, step := range slices.Backward(result.Trace.Steps) {
			if state.IsUserAction(&step) && len(step.Changes) > 0 {
				return kinship{ids.Unwatched, position, step.Point.Kind}, true
			}
		}
	}
	return kinship{}, false
}

// keptAfterRemoval returns the kind of a child that keeps a field which a fresh object lacks, or "" for any other failure.
func keptAfterRemoval(f *finding.Finding) string {
	for _, v := range f.Diagnosis.Run.Violations {
		if v.Check != f.Cause.Check || v.Oracle != oracle.PathIndependent || len(v.Differences) == 0 {
			continue
		}
		if d := v.Differences[0]; d.Field != "" && d.Expected == nil && !state.IsStatus(d.Field) {
			return d.Object.Kind
		}
	}
	return ""
}

// joinKin gives a failure the ID of an earlier finding with the same kinship. Its own ID remains as a former one, so a
// baseline that has either accepts the finding.
func (c *Findings) joinKin(f *finding.Finding) {
	k, ok := kinshipOf(f)
	own := c.WithID(f.ID)
	if isAnnounced := own != nil && own.Shown.ID == f.ID; !ok || isAnnounced && c.kin[k] != "" { // a finding keeps its ID
		return
	}
	if first := c.WithID(c.kin[k]); first != nil {
		f.Rename(first.Shown.ID)
		return
	}
	if c.kin == nil {
		c.kin = map[kinship]string{}
	}
	c.kin[k] = f.ID
}
