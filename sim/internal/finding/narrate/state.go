package narrate

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// violation describes a state that an oracle rejects.
func (f *FailingRun) violation(v *run.OracleFailure) render.Account {
	if oracle.IsContract(v.Oracle) {
		return breach(v)
	}
	differences := v.Differences
	if v.Oracle == oracle.RestartChangesNothing {
		differences = untilRestart(differences)
	}
	d := differences[0]
	a := render.Account{Effect: effects(differences)}
	object, event := nameOf(d.Object), f.lastEvent(d.Object.Name)
	a.Conduct, a.Remedy = f.reaction(d)
	remedy := ""
	switch {
	case v.Oracle == oracle.CleansUp && d.Change == oracle.Recreated:
		a.Title = object + " is created again while its owner is being deleted"
		a.Conduct = []string{f.operator() + " keeps reconciling the owner although it has a deletionTimestamp"}
		remedy = "create nothing once the owner has a deletionTimestamp"
		if d.Field != "" {
			a.Title = object + " is changed again after the operator has removed its finalizer"
			remedy = "return as soon as the object has a deletionTimestamp, also if the operator's finalizer is gone"
		}
	case v.Oracle == oracle.CleansUp && d.Change == oracle.Stuck:
		a.Title = "the deletion of " + object + " never finishes"
	case v.Oracle == oracle.CleansUp:
		a.Title = object + " is left behind after " + event
		if d.Field != "" { // the object may belong to someone else, so an owner reference would harm
			a.Title, remedy = object+" is not changed back after "+event, "undo the change in a finalizer"
		} else if left := f.objects(len(f.Run.Trace.Steps))[d.Object]; left != nil && ownerOf(left) == "" {
			a.Conduct, remedy = []string{object + " has no owner reference, and " + f.operator() + " does not delete it"}, "delete it in a finalizer"
			if f.mayBeOwned(d.Object) {
				remedy = "give it an owner reference, or " + remedy
			}
		}
	case v.Oracle == oracle.RestartChangesNothing:
		a.Title = "only a restart of " + f.operator() + " brings " + object + " up to date"
	case v.Oracle == oracle.Repairs && d.Field == "" && d.Change == oracle.Missing:
		a.Title = object + " is not restored after it is deleted"
	case v.Oracle == oracle.Repairs:
		a.Title = object + " does not recover after " + event
	case !oracle.JudgesEdits(v.Oracle):
		a.Title = object + ": " + oracle.Summary(v.Oracle)
	case d.Change == oracle.Stuck:
		a.Title = object + " stays stuck after " + event
	case strings.HasPrefix(d.Field, "status"):
		a.Title = "the status of " + object + " is outdated after " + event
	case d.Field == "" && d.Change == oracle.Extra:
		a.Title = object + " is left behind after " + event
	case d.Field == "":
		a.Title = object + " is not created after " + event
	case d.Change == oracle.Extra:
		a.Title = object + " keeps an old value after " + event
	default:
		a.Title = object + " is not updated after " + event
	}
	if a.Remedy == "" {
		a.Remedy = remedy
	}
	return a
}

// mayBeOwned reports whether an owner reference to the object that the user has deleted last would do no harm to a leftover. The
// operator must have created the leftover, and the garbage collector accepts no owner in another namespace.
func (f *FailingRun) mayBeOwned(left engine.Ref) bool {
	created := f.lastStep(func(s *engine.Step) bool {
		return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == left && c.Before == nil })
	})
	deleted := f.lastStep(func(s *engine.Step) bool {
		return s.Point.Process == engine.User && s.Point.Verb == "delete" && changes(s)
	})
	if created < 0 || deleted < 0 || !f.isTested(f.Run.Trace.Steps[created].Point.Process) {
		return false
	}
	owner := f.Run.Trace.Steps[deleted].Changes[0].Ref
	return owner.Namespace == left.Namespace || owner.Namespace == "" && owner.Kind != "Namespace"
}

// breach describes the violation of a contract, in the words of its oracle.
func breach(v *run.OracleFailure) render.Account {
	first := oracle.BreachOf(v.Oracle, v.Differences[0])
	a := render.Account{Title: first.Title, Remedy: first.Remedy}
	for _, d := range v.Differences[:min(len(v.Differences), maxItems)] {
		a.Effect = append(a.Effect, oracle.BreachOf(v.Oracle, d).Effect)
	}
	return a
}

// lastEvent describes the last change that the scenario makes, as a clause: "Node a changes". named is the
// name of an object that the sentence already mentions. If named starts with the name of the changed
// object, the clause avoids the repetition: "the Node changes".
func (f *FailingRun) lastEvent(named string) string {
	i := f.lastUserStep()
	if i < 0 {
		return "the start"
	}
	s := &f.Run.Trace.Steps[i]
	c := s.Changes[0]
	object := nameOf(c.Ref)
	if strings.HasPrefix(named, c.Ref.Name) {
		object = "the " + state.BareKind(c.Ref.Kind)
	}
	switch {
	case c.After == nil || s.Point.Verb == "delete":
		return object + " is deleted"
	case c.Before == nil:
		return object + " is created"
	}
	return object + " changes"
}

func (f *FailingRun) lastUserStep() int {
	return f.lastStep(func(s *engine.Step) bool { return s.Point.Process == engine.User && changes(s) })
}

// maxTitleField is the length of the longest path of a field that a title names.
const maxTitleField = 32

// finalState describes an end state that differs from the recorded one.
func (f *FailingRun) finalState(ends *check.Ends) render.Account {
	objects := f.objects(len(f.Run.Trace.Steps))
	var all []oracle.Difference
	for _, m := range ends.Mismatches(func(kind, key string) map[string]any {
		if r := objects[engine.ParseKey(kind, key)]; r != nil {
			return r.Content()
		}
		return nil
	}) {
		d := oracle.Difference{Object: m.Object, Field: m.Field, Change: oracle.Changed, Expected: m.Expected, Found: m.Found}
		if m.Found == nil {
			d.Change = oracle.Missing
		}
		all = append(all, d)
	}
	if len(all) == 0 {
		return render.Account{}
	}
	slices.SortStableFunc(all, func(a, b oracle.Difference) int { return min(len(a.Field), 1) - min(len(b.Field), 1) }) // missing objects first
	consequence.WorstFirst(f.Run, all)
	d := all[0]
	object := nameOf(d.Object)
	a := render.Account{Title: object + " ends in the wrong state", Effect: effects(all)}
	created := f.lastStep(func(s *engine.Step) bool { return len(s.Changes) > 0 && s.Changes[0].Ref == d.Object }) >= 0
	switch phase, isText := d.Found.(string); {
	case d.Field == "" && created:
		a.Title = object + " is missing in the end"
	case d.Field == "":
		a.Title = object + " is never created"
	case d.Field == "status.phase" && isText:
		a.Title = fmt.Sprintf("%s stays %q", object, phase)
	case len(d.Field) > maxTitleField:
	case d.Found == nil:
		a.Title = object + " never gets its " + d.Field
	default:
		a.Title = object + " ends with the wrong " + d.Field
	}
	a.Conduct, a.Remedy = f.reaction(d)
	return a
}

// effects describes the first differences.
func effects(differences []oracle.Difference) (lines []string) {
	for _, d := range differences[:min(len(differences), maxItems)] {
		lines = append(lines, effect(d))
	}
	if more := len(differences) - maxItems; more > 0 {
		lines[maxItems-1] += fmt.Sprintf(" (and %d more)", more)
	}
	return lines
}

// maxValue is the length of the longest value that a sentence quotes in full.
const maxValue = 60

func effect(d oracle.Difference) string {
	d.Object = engine.Ref{Kind: state.BareKind(d.Object.Kind), Name: d.Object.Name}
	if d.Object.Kind == "Secret" && strings.HasPrefix(d.Field, "data.") {
		d.Expected, d.Found = decoded(d.Expected), decoded(d.Found)
	}
	expected, found := jsonobj.Format(d.Expected), jsonobj.Format(d.Found)
	switch {
	case d.Field == "" || d.Change == oracle.Stuck || d.Change == oracle.Recreated || max(len(expected), len(found)) > maxValue:
		return d.String() // it shows the part in which long values differ
	case d.Change == oracle.Missing:
		return fmt.Sprintf("%s lacks %s, which should be %s", d.Object, d.Field, expected)
	case d.Change == oracle.Extra:
		return fmt.Sprintf("%s still has %s: %s", d.Object, d.Field, found)
	}
	return fmt.Sprintf("%s of %s is %s, but should be %s", d.Field, d.Object, found, expected)
}

// decoded returns the text that a value of a Secret encodes if that is public, as the values are that vmreplay makes up.
func decoded(value any) any {
	encoded, isText := value.(string)
	if !isText || encoded == "" {
		return value
	}
	if text, err := base64.StdEncoding.DecodeString(encoded); err == nil && mask.IsPublic(string(text)) {
		return string(text)
	}
	return secretdata.Hidden
}

// untilRestart converts the changes that a restart makes into the defects of the state before the restart.
// For example, an object that the restart adds was missing until then.
func untilRestart(changes []oracle.Difference) (wrong []oracle.Difference) {
	for _, d := range changes {
		switch d.Change {
		case oracle.Missing:
			d.Change = oracle.Extra
		case oracle.Extra:
			d.Change = oracle.Missing
		}
		if d.Change != oracle.Stuck {
			d.Expected, d.Found = d.Found, d.Expected
		}
		wrong = append(wrong, d)
	}
	return wrong
}
