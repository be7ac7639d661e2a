package generate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// A mistake identifies what one change of the code would fix. Baseline files hold a digest of it, so
// the way in which symptoms are classified must not change.
type mistake struct {
	class class
	// subject is the kind of the user's object, and child the kind that is wrong.
	subject, child string
	// cause is set instead if a built-in check fails, which may happen for any subject.
	cause cause.Cause
}

// A class is a class of package ids, or else the name of the failed check or oracle.
type class string

// titles describe the classes. SUBJECT and CHILD stand for the kinds.
var titles = map[class]string{
	check.HotLoop:         "the operator is in a hot loop for the SUBJECT",
	"deletions-end":       "a deletion does not finish after an action on the SUBJECT",
	"complaints-end":      "the SUBJECT keeps reporting that an existing object is missing",
	"flapping-ends":       "the state keeps changing back and forth for the SUBJECT",
	"loops-end":           "the operator never stops writing for the SUBJECT",
	oracle.RetriesBackOff: "the operator retries the SUBJECT without back-off",
	"growth-ends":         "the operator keeps creating objects for the SUBJECT",
	ids.RecreatesChildren: "the operator creates children again while their SUBJECT is being deleted",
	ids.DeletionHangs:     "the deletion of the SUBJECT does not finish",
	ids.LeftAfterDeletion: "deleting the SUBJECT does not clean up its CHILD",
	ids.NotRepaired:       "the operator does not restore the CHILD of the SUBJECT",
	ids.NeedsRestart:      "only a restart of the operator brings the CHILD up to date",
	ids.LeftAfterEdit:     "the old CHILD is left behind when the SUBJECT changes",
	ids.MissingAfterEdit:  "the operator does not create the CHILD that the changed SUBJECT needs",
	ids.RemovalIgnored:    "what is removed from the SUBJECT stays in its CHILD",
	ids.EditIgnored:       "an edit of the SUBJECT does not reach its CHILD",
	ids.NotRecovered:      "the SUBJECT does not recover after its spec is corrected",
	ids.HistoryMatters:    "the state of the CHILD depends on earlier specs of the SUBJECT",
}

// classify returns the mistake that a symptom at the end of a script points to.
func (ob observer) classify(sym symptom, script *action.Script) mistake {
	m := mistake{subject: ob.target.Kind(), child: sym.kind}
	switch {
	case cause.IsBuiltIn(sym.check) && sym.check != check.HotLoop:
		return mistake{cause: sym.cause}
	case sym.oracle == "":
		m.class = class(sym.check)
	case sym.change == oracle.Recreated && sym.oracle == oracle.CleansUp:
		m.class, m.child = ids.RecreatesChildren, ""
	case sym.change == oracle.Stuck && sym.oracle == oracle.CleansUp:
		m.class, m.child = ids.DeletionHangs, ""
	case sym.oracle == oracle.CleansUp:
		m.class = ids.LeftAfterDeletion
	case sym.oracle == oracle.Repairs:
		m.class = ids.NotRepaired
	case sym.oracle == oracle.RestartChangesNothing:
		m.class = ids.NeedsRestart
	case !oracle.JudgesEdits(sym.oracle):
		m.class = class(sym.oracle)
	case sym.derived && sym.oracle == oracle.Recovers:
		m.class, m.child = ids.NotRecovered, ""
	case sym.derived:
		m.class = ids.HistoryMatters
	case sym.field == "" && sym.change == oracle.Extra:
		m.class = ids.LeftAfterEdit
	case sym.field == "":
		m.class = ids.MissingAfterEdit
	case script.Removal:
		m.class = ids.RemovalIgnored
	default:
		m.class = ids.EditIgnored
	}
	return m
}

// known returns the finding that covers a mistake, or nil. An operator that ignores removals also keeps what an
// edit replaces. One that ignores the edits of some fields may keep removed ones for another reason, which
// ignoresEdits tests.
func (c *Campaign) known(m mistake, change oracle.Change) *failure {
	switch {
	case c.mistakes[m] != nil:
	case m.class == ids.RemovalIgnored:
		m.class = ids.EditIgnored
		if f := c.mistakes[m]; f != nil && !f.leavesOld && f.reversals < maxReversals {
			return nil
		}
	case m.class == ids.EditIgnored && change == oracle.Extra:
		m.class = ids.RemovalIgnored
	}
	return c.mistakes[m]
}

// isEvident reports whether the mistake shows in the operator's requests to the API server alone.
func (m mistake) isEvident() bool {
	return slices.Contains([]class{ids.RecreatesChildren, ids.NotRepaired, ids.LeftAfterDeletion, ids.LeftAfterEdit}, m.class) || m.cause.Check == check.NoForbidden
}

// id returns the ID of the mistake's finding.
func (m mistake) id() string {
	if m.class == "" {
		return m.cause.ID()
	}
	return ids.OfMistake(string(m.class), m.subject, m.child)
}

// describe returns the cause of the mistake's finding, for the named check.
func (m mistake) describe(name string) cause.Cause {
	if m.class == "" {
		return m.cause
	}
	child, _, _ := strings.Cut(m.child, ".") // a trace may add the group
	title := cmp.Or(titles[m.class], oracle.Summary(string(m.class)))
	return cause.Cause{Check: name, Why: strings.NewReplacer("SUBJECT", m.subject, "CHILD", child).Replace(title)}
}

// MissedWork returns the claim about an object that, once created, needs a restart of the operator to get a
// child of the given kind right.
func MissedWork(subject, child string) *finding.Claim {
	m := mistake{class: ids.NeedsRestart, subject: subject, child: child}
	return &finding.Claim{ID: m.id(), Cause: m.describe(oracle.RestartChangesNothing)}
}
