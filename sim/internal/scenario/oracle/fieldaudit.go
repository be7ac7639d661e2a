package oracle

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A fieldAuditor looks for fields that do not have their effect.
//
// Many fields matter only in circumstances that no history has, such as a failover. That a field changes nothing is
// therefore reported only with a second piece of evidence: the code never reads the field, another field's value is
// in its place, or its twin has an effect (see twinfields.go).
type fieldAuditor struct {
	*Pass
	// unread are the fields that have got a history because the code does not read them.
	unread []delta.Path
	// documented are further such fields, whose descriptions may excuse them.
	documented []delta.Path
}

// These bound the histories of one subject: for unread fields, for fields with similar names, and for lists.
const maxUnread, maxLookalikes, maxListCreations, listsPerCreation = 8, 24, 4, 8

// earlyLookalikes is how many groups of similar fields come before the actions of the cluster.
const earlyLookalikes = 4

// maxDocumented is how many unread fields get a history although their descriptions seem to say that they are unused.
const maxDocumented = 2

// orderingWords are the words of a description by which the position in a list may matter.
var orderingWords = []string{"first", "last", "only one", "single", "fallback", "order"}

// excuseOf returns the excuse that the description of a field gives for a difference.
func (a *fieldAuditor) excuseOf(f *delta.FieldChanges, d state.Difference) Excuse {
	isOrdered := slices.ContainsFunc(orderingWords, func(word string) bool { return state.HasWord(strings.ToLower(f.Description), word, nil) })
	if d.Change == oneItem && isOrdered || a.IsIdleByDesign(f) {
		return Excuse{Needs: "the meaning of the field's description", Remedy: "check whether the description allows this" + IgnoreIt}
	}
	return Excuse{}
}

func planFieldEffects(p *Pass) {
	a := &fieldAuditor{Pass: p}
	a.planUnread(action.Urgent) // the source alone shows these, and one run confirms each
	a.planLookalikes()
	a.planLists()
	p.OnFieldEdit((&twinSurvey{fieldAuditor: a}).note)
	p.Spawn(action.FieldDetails, func(t *PlanTask) {
		t.AwaitBefore(action.MoreFields) // by then the runs have reached more of the code
		a.planUnread(action.FieldDetails)
	})
}

// planUnread spawns an edit of each outermost field that the code does not read.
func (a *fieldAuditor) planUnread(priority action.Priority) {
	var fresh []*delta.FieldChanges
	for i := range a.Fields {
		f := &a.Fields[i]
		if len(a.unread) == maxUnread || slices.ContainsFunc(slices.Concat(a.unread, a.documented), f.Path.HasPrefix) || !a.UseOf(f.Path).IsUnused() {
			continue
		}
		if a.IsIdleByDesign(f) { // such a finding is at most doubtful, so it waits
			if len(a.documented) < maxDocumented {
				a.documented = append(a.documented, f.Path)
				a.confirmEach(action.FieldDetails, []*delta.FieldChanges{f})
			}
			continue
		}
		// Several blocks may have the same Go type. The first of them makes the finding, and the others only add to it.
		isRepeat := slices.ContainsFunc(a.unread, func(other delta.Path) bool { return a.UseOf(other).Declared == a.UseOf(f.Path).Declared })
		if a.unread = append(a.unread, f.Path); !isRepeat {
			fresh = append(fresh, f)
			continue
		}
		a.Spawn(max(priority, action.Contracts), func(t *PlanTask) {
			t.AwaitBefore(action.Dependencies)
			a.confirm(t, f, nil, f.Values[0])
		})
	}
	if a.Costly && len(fresh) > 1 {
		a.Spawn(priority, func(t *PlanTask) { a.confirmTogether(t, priority, fresh) })
	} else {
		a.confirmEach(priority, fresh)
	}
}

func (a *fieldAuditor) confirmEach(priority action.Priority, unread []*delta.FieldChanges) {
	for _, f := range unread {
		a.Spawn(priority, func(t *PlanTask) { a.confirm(t, f, nil, f.Values[0]) })
	}
}

// confirmTogether edits several unread fields in one history, because each confirmation costs three runs. A field that this
// history leaves open gets one of its own.
func (a *fieldAuditor) confirmTogether(t *PlanTask, priority action.Priority, unread []*delta.FieldChanges) {
	var initial, edits []delta.FieldChange
	for _, f := range unread {
		initial, edits = append(initial, a.Isolated(f, f.Values[0])...), append(edits, withoutEnablers(f.Values[0]))
	}
	o := t.Try(action.Sequence(action.Edit{Changes: edits}).From(initial...))
	a.confirmEach(priority, slices.DeleteFunc(unread, func(f *delta.FieldChanges) bool {
		i := slices.IndexFunc(o.Found, func(d state.Difference) bool { return d.Change == ignoredField && d.Field == f.Path.String() })
		if i >= 0 {
			a.report(t, f, BreachEvidence{Difference: o.Found[i], Run: o.Run, History: a.editOf(f, nil, f.Values[0])})
		}
		return i >= 0
	}))
}

func withoutEnablers(c delta.FieldChange) delta.FieldChange {
	return delta.FieldChange{Path: c.Path, Value: c.Value, Objects: c.Objects}
}

// editOf returns the history that makes only one change, in an object that is created with some others.
func (a *fieldAuditor) editOf(f *delta.FieldChanges, others []delta.FieldChange, c delta.FieldChange) action.History {
	return action.Sequence(action.Edit{Changes: []delta.FieldChange{withoutEnablers(c)}}).From(slices.Concat(others, a.Isolated(f, c))...)
}

// confirm tries that history, and reports the field if it lacks its effect.
func (a *fieldAuditor) confirm(t *PlanTask, f *delta.FieldChanges, others []delta.FieldChange, c delta.FieldChange) {
	h := a.editOf(f, others, c)
	o := t.Try(h)
	if len(o.Found) == 0 {
		return
	}
	if d := o.Found[0]; d.Change == displacedField || d.Change == ignoredField && a.UseOf(f.Path).IsUnused() {
		a.report(t, f, BreachEvidence{Difference: d, Run: o.Run, History: h})
	}
}

// planLookalikes spawns creations that give different values to fields whose names end in the same word, such as
// resources and exporter.resources. Those are the fields that get mixed up.
func (a *fieldAuditor) planLookalikes() {
	queued := 0
	var words []string
	byWord := map[string][]*delta.FieldChanges{}
	for _, f := range a.LeafFields() {
		_, isBoolean := f.Values[0].Value.(bool)
		if name := state.Words(f.Path[len(f.Path)-1].Key); len(name) > 0 && !isBoolean && f.Path[0].Key == "spec" && f.Source != delta.Guessed {
			word := name[len(name)-1]
			if byWord[word] = append(byWord[word], f); len(byWord[word]) == 2 {
				words = append(words, word)
			}
		}
	}
	// The first field of each word is the most general one, and so the likeliest to be taken for the others.
	for round := 0; round < maxLookalikes && queued < maxLookalikes; round++ {
		for _, word := range words {
			if all := byWord[word]; 2*round+1 < len(all) && queued < maxLookalikes {
				priority := action.MoreFields
				if queued++; queued <= earlyLookalikes {
					priority = action.Environment
				}
				fields := append([]*delta.FieldChanges{all[0]}, all[2*round+1:min(2*round+3, len(all))]...)
				a.Spawn(priority, func(t *PlanTask) { a.compare(t, fields) })
			}
		}
	}
}

// compare tries the creation with a different value in each of some fields.
func (a *fieldAuditor) compare(t *PlanTask, fields []*delta.FieldChanges) {
	var changes []delta.FieldChange
	for _, f := range fields {
		i := slices.IndexFunc(f.Values, func(c delta.FieldChange) bool {
			return !slices.ContainsFunc(changes, func(other delta.FieldChange) bool {
				return reflect.DeepEqual(c.Value, other.Value) || delta.Conflict(c, other)
			})
		})
		if i >= 0 {
			changes = append(changes, f.Values[i])
		}
	}
	h := action.History{Initial: changes}
	o := t.Try(h)
	if !o.IsJudged() {
		return
	}
	places, manifest := placesIn(state.NewLedger(o.Run.Trace, a.Processes).End()), delta.Apply(a.Manifest, changes...)
	for i, c := range changes {
		if f := a.FieldAt(c.Path.String()); displacing(leaf{c.Path.String(), c.Value}, manifest, places) != nil {
			a.Spawn(action.Urgent, func(t *PlanTask) { a.confirm(t, f, slices.Delete(slices.Clone(changes), i, i+1), c) })
		}
	}
	a.reportMixUps(t, h, o)
}

// planLists spawns creations in which lists have a second item.
func (a *fieldAuditor) planLists() {
	var edits []action.Transition
	for _, f := range a.Fields {
		if f.Grow != nil && f.Source != delta.Guessed {
			if _, isList := f.Grow.Value.([]any); isList {
				edits = append(edits, action.Transition{From: []delta.FieldChange{*f.Grow}})
			}
		}
	}
	groups := action.Pack(edits, listsPerCreation)
	for _, group := range groups[:min(len(groups), maxListCreations)] {
		h := action.History{Initial: group.From}
		a.Spawn(action.MoreFields, func(t *PlanTask) { a.reportMixUps(t, h, t.Try(h)) })
	}
}

// reportMixUps reports the swapped values and the shortened lists of a creation.
func (a *fieldAuditor) reportMixUps(t *PlanTask, h action.History, o TryResult) {
	for _, d := range o.Found {
		f := a.FieldAt(d.Field)
		// The code may pair the items with replicas, of which the sample has only one.
		if f == nil || kindOf(d.Object) != a.Kind() || d.Change == oneItem && a.UseOf(f.Path).Indexed {
			continue
		}
		paths := []string{f.Path.String()}
		if other := a.FieldAt(fmt.Sprint(d.Found)); other != nil {
			paths = append(paths, other.Path.String())
		}
		mistake := describeLostField(state.Difference{Field: f.Path.String()}).Mistake
		a.report(t, f, BreachEvidence{Difference: d, Run: o.Run, History: h.Only(paths), Mistake: mistake})
	}
}

// report reports a breach, with the line of the source code that is about its field.
func (a *fieldAuditor) report(t *PlanTask, f *delta.FieldChanges, e BreachEvidence) {
	use := a.UseOf(f.Path)
	e.Excuse = a.excuseOf(f, e.Difference)
	if e.Marked = use.Shown; use.IsUnused() {
		e.Origin = use.Declared // several blocks may have the same Go type
	}
	switch {
	case use.Unread:
		e.Conduct = "no code of the repository reads the marked field"
	case use.DisabledBy != "":
		e.Conduct = "only the marked line reads the field, and the condition " + use.DisabledBy + " keeps it from running"
	}
	t.Report(titledAfter(f, e))
}

// titledAfter returns evidence whose title names an ignored field in an item of a list. The difference names only the list.
func titledAfter(f *delta.FieldChanges, e BreachEvidence) BreachEvidence {
	if d := e.Difference; d.Change == ignoredField && strings.HasPrefix(f.Path.String(), d.Field+"[") {
		d.Field = f.Path.String()
		e.Title = describeLostField(d).Title
	}
	return e
}
