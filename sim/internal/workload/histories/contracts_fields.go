package histories

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// A fieldAuditor looks for fields that do not have their effect.
//
// Many fields matter only in circumstances that no history has, such as a failover. That a field changes nothing is
// therefore reported only with a second piece of evidence: the code never reads the field, or another field's value is
// in its place.
type fieldAuditor struct {
	subject *Subject
	// unread are the fields that have got a history because the code does not read them.
	unread []delta.Path
	// declared holds the findings about such fields by their declarations. Several blocks may have the same Go type.
	declared map[coverage.Position]*failure
}

// These bound the histories of one subject: for unread fields, for fields with similar names, and for lists.
const maxUnread, maxLookalikes, maxListCreations, listsPerCreation = 8, 24, 4, 8

// earlyLookalikes is how many groups of similar fields come before the actions of the cluster.
const earlyLookalikes = 4

// documentedAsIdle matches a description by which a field may have no effect, and documentedAsOrdered one by which
// the position in a list matters.
var (
	documentedAsIdle = regexp.MustCompile(`(?i)deprecated|obsolete|no effect|ignored|unused|reserved|future|informational|human.readable|todo|` +
		`(not|no longer) (yet |currently |being )?(used|implemented|supported)|\.(description|displayName|comment|note)s? `)
	documentedAsOrdered = regexp.MustCompile(`(?i)\b(first|last|only one|single|fallback|order)\b`)
)

func (a *fieldAuditor) plan() {
	a.planUnread(urgent) // the source alone shows these, and one run confirms each
	a.planLookalikes()
	a.planLists()
	// By then the runs have reached more of the code.
	a.subject.later(history.FieldDetails, func(t *loop.T) {
		t.Await(func() bool { return !a.subject.agenda.hasTasksBefore(history.MoreFields) })
		a.planUnread(history.FieldDetails)
	})
}

// planUnread queues an edit of each outermost field that the code does not read.
func (a *fieldAuditor) planUnread(priority history.Priority) {
	s := a.subject
	for i := range s.Fields {
		f := &s.Fields[i]
		if len(a.unread) == maxUnread || slices.ContainsFunc(a.unread, f.Path.HasPrefix) {
			continue
		}
		if use := s.catalogue.useOf(f); use.IsUnused() && !s.catalogue.isIdleByDesign(f) {
			a.unread = append(a.unread, f.Path)
			a.confirm(priority, f, nil, f.Values[0])
		}
	}
}

// confirm queues the history that makes only one change, in an object that is created with some others.
func (a *fieldAuditor) confirm(priority history.Priority, f *delta.Field, others []delta.Change, c delta.Change) {
	s := a.subject
	edit := delta.Change{Path: c.Path, Value: c.Value, Objects: c.Objects}
	h := history.Sequence(history.Edit{Changes: []delta.Change{edit}}).From(slices.Concat(others, s.catalogue.isolated(f, c))...).JudgedBy(oracle.FieldsHaveEffect)
	s.contractor.followUp(priority, h, func(t *loop.T, r *simrun.Result) {
		all := s.contractor.breachesIn(r)
		if len(all) == 0 || all[0].Change != oracle.Displaced && (all[0].Change != oracle.Ignored || !s.catalogue.useOf(f).IsUnused()) {
			return
		}
		a.report(t, h, f, all[0])
	})
}

// planLookalikes queues creations that give different values to fields whose names end in the same word, such as
// resources and exporter.resources. Those are the fields that get mixed up.
func (a *fieldAuditor) planLookalikes() {
	s, queued := a.subject, 0
	var words []string
	byWord := map[string][]*delta.Field{}
	for _, f := range s.catalogue.leafFields() {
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
				priority := history.MoreFields
				if queued++; queued <= earlyLookalikes {
					priority = history.Environment
				}
				a.compare(priority, append([]*delta.Field{all[0]}, all[2*round+1:min(2*round+3, len(all))]...))
			}
		}
	}
}

// compare queues the creation with a different value in each of some fields.
func (a *fieldAuditor) compare(priority history.Priority, fields []*delta.Field) {
	s := a.subject
	var changes []delta.Change
	for _, f := range fields {
		i := slices.IndexFunc(f.Values, func(c delta.Change) bool {
			return !slices.ContainsFunc(changes, func(other delta.Change) bool {
				return reflect.DeepEqual(c.Value, other.Value) || delta.Conflict(c, other)
			})
		})
		if i >= 0 {
			changes = append(changes, f.Values[i])
		}
	}
	h := history.History{Initial: changes, Oracle: oracle.FieldsHaveEffect}
	s.contractor.followUp(priority, h, func(t *loop.T, r *simrun.Result) {
		end, manifest := state.NewLedger(r.Trace, s.Processes).End(), delta.Apply(s.Manifest, changes...)
		for i, c := range changes {
			f := s.catalogue.fieldAt(c.Path.String())
			if oracle.Displacing(c.Path.String(), c.Value, manifest, end) != "" && !s.catalogue.isIdleByDesign(f) {
				a.confirm(urgent, f, slices.Delete(slices.Clone(changes), i, i+1), c)
			}
		}
		a.reportMixUps(t, h, r)
	})
}

// planLists queues creations in which lists have a second item.
func (a *fieldAuditor) planLists() {
	s := a.subject
	var edits []edit
	for _, f := range s.Fields {
		if f.Grow != nil && f.Source != delta.Guessed {
			if _, isList := f.Grow.Value.([]any); isList {
				edits = append(edits, edit{from: []delta.Change{*f.Grow}})
			}
		}
	}
	groups := pack(edits, listsPerCreation)
	for _, group := range groups[:min(len(groups), maxListCreations)] {
		h := history.History{Initial: group.from, Oracle: oracle.FieldsHaveEffect}
		s.contractor.followUp(history.MoreFields, h, func(t *loop.T, r *simrun.Result) { a.reportMixUps(t, h, r) })
	}
}

// reportMixUps reports the swapped values and the shortened lists of a creation.
func (a *fieldAuditor) reportMixUps(t *loop.T, h history.History, r *simrun.Result) {
	s := a.subject
	for _, b := range s.contractor.breachesIn(r) {
		f := s.catalogue.fieldAt(b.Field)
		// The code may pair the items with replicas, of which the sample has only one.
		if f == nil || !s.isOwnKind(b.Object.Kind) || b.Change == oracle.OneItem && (documentedAsOrdered.MatchString(f.Description) || s.catalogue.useOf(f).Indexed) {
			continue
		}
		paths := []string{f.Path.String()}
		if other := s.catalogue.fieldAt(fmt.Sprint(b.Found)); other != nil {
			paths = append(paths, other.Path.String())
		}
		b.mistake.child = oracle.BreachOf(oracle.FieldsHaveEffect, oracle.Difference{Field: f.Path.String()}).Mistake
		a.report(t, h.Only(paths), f, b)
	}
}

// report reports a breach, with the line of the source code that is about its field.
func (a *fieldAuditor) report(t *loop.T, h history.History, f *delta.Field, b breach) {
	s := a.subject
	if s.campaign.mistakes[b.mistake] != nil {
		return
	}
	use := s.catalogue.useOf(f)
	if known := a.declared[use.Declared]; known != nil && use.IsUnused() {
		known.list(symptom{field: b.Field})
		return
	}
	found := s.contractor.failureOf(h, b)
	if use.IsUnused() && use.Declared.File != "" {
		a.declared[use.Declared] = found
	}
	if at := use.Position(); at.File != "" {
		found.Mark = rootcause.Mark{File: at.File, Line: at.Line, Function: use.Function, Act: rootcause.RunsLast}
	}
	switch {
	case use.Unread:
		found.Conduct = "no code of the repository reads the marked field"
	case use.DisabledBy != "":
		found.Conduct = "only the marked line reads the field, and the condition " + use.DisabledBy + " keeps it from running"
	}
	s.report(t, found, b.run)
}
