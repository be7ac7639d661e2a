package histories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// An admitter looks for forms of the spec that the schema admits, and with which the operator fails for ever.
//
// A generated value may simply be wrong, so such a failure alone proves nothing. It counts only beside a control: an
// object that has the same values and works. For example, "tls: {}" fails, and "tls: {secretName: a}" works. The
// optional field secretName is then required in fact.
type admitter struct {
	subject *Subject
	// runs counts the creations so far, and causes holds the errors that have been followed up.
	runs   int
	causes map[string]bool
}

const (
	// maxAdmissionRuns bounds the creations of one subject, and maxControls those that look for one control.
	maxAdmissionRuns, maxControls = 60, 8
	// maxFormGroups is how many objects are created for each sort of form, and formsPerCreation how many forms each has.
	maxFormGroups, formsPerCreation = 3, 32
	// maxBlockDepth is the length of the longest path of a block whose smallest form is tried.
	maxBlockDepth = 4
)

// A form is a way to write a part of the spec.
type form struct {
	changes []delta.Change
	// control, if set, is a form that differs only in what this one is about, and title says what that is. Otherwise
	// the controls are the sample for a removal, and the form with one more optional field for anything else.
	control []delta.Change
	title   string
}

func (a *admitter) plan() {
	s := a.subject
	a.causes, s.admitter = map[string]bool{}, a
	var blocks, removals []form
	for i := range s.Fields {
		f := &s.Fields[i]
		if f.Path[0].Key != "spec" || f.Embedded { // Kubernetes has its own rules for which of its fields are needed
			continue
		}
		if f.Minimal != nil && !f.Present && f.Source != delta.FromShape && len(f.Path) <= maxBlockDepth && !s.catalogue.isReference(f) {
			blocks = append(blocks, form{changes: []delta.Change{*f.Minimal}})
		}
		if f.Present && !f.Required {
			removals = append(removals, form{changes: []delta.Change{{Path: f.Path, Remove: true}}})
		}
	}
	for i, forms := range [][]form{blocks, removals, slices.Concat(a.equalBounds(), a.renamedItems())} {
		for k, group := range groupForms(forms) {
			priority := history.Environment
			if i == 0 && k == 0 {
				priority = history.Contracts
			}
			a.queue(priority, group)
		}
	}
}

// groupForms returns groups of forms that do not interfere.
func groupForms(forms []form) (groups [][]form) {
	for _, f := range forms {
		i := slices.IndexFunc(groups, func(group []form) bool {
			return len(group) < formsPerCreation && !slices.ContainsFunc(changesOf(group), func(c delta.Change) bool {
				return slices.ContainsFunc(f.changes, func(own delta.Change) bool { return delta.Conflict(c, own) })
			})
		})
		if i >= 0 {
			groups[i] = append(groups[i], f)
		} else if len(groups) < maxFormGroups {
			groups = append(groups, []form{f})
		}
	}
	return groups
}

func changesOf(forms []form) (all []delta.Change) {
	for _, f := range forms {
		all = append(all, f.changes...)
	}
	return all
}

// equalBounds returns a form for each pair of numbers such as minReplicas and maxReplicas.
func (a *admitter) equalBounds() (all []form) {
	s := a.subject
	for _, low := range s.Fields {
		name, isLow := strings.CutPrefix(low.Path[len(low.Path)-1].Key, "min")
		i := slices.IndexFunc(s.Fields, func(f delta.Field) bool { return isLow && slices.Equal(f.Path, low.Path.Parent().Key("max"+name)) })
		n, isNumber := low.Values[0].Value.(int64)
		if i < 0 || !isNumber {
			continue
		}
		bounds := func(high int64) []delta.Change {
			return []delta.Change{low.Values[0], {Path: s.Fields[i].Path, Value: high}}
		}
		all = append(all, form{bounds(n), bounds(n + 1), fmt.Sprintf("whose %s equals %s", low.Path, s.Fields[i].Path)})
	}
	return all
}

// renamedItems returns a form for each named item of the sample to which nothing else in the sample refers.
func (a *admitter) renamedItems() (all []form) {
	s := a.subject
	for _, f := range s.Fields {
		name, _ := f.Path.Get(s.Manifest)
		isName := len(f.Path) > 2 && f.Path[len(f.Path)-1].Key == "name" && f.Path[len(f.Path)-2].Item
		if c := f.Values[0]; isName && f.Present && len(c.Objects) == 0 && f.Source != delta.Guessed &&
			strings.Count(state.AsJSON(s.Manifest["spec"]), state.AsJSON(name)) == 1 {
			all = append(all, form{[]delta.Change{c}, []delta.Change{{Path: f.Path, Value: name}}, fmt.Sprintf("whose %s is not %s", f.Path, state.AsJSON(name))})
		}
	}
	return all
}

// suspect queues the creation with an edit after which a survey has seen a new error.
func (a *admitter) suspect(changes []delta.Change, cause string) {
	if a == nil || cause == "" || len(changes) != 1 || a.causes[cause] {
		return
	}
	path := changes[0].Path
	key := path[:min(len(path), 2)].String() + " " + cause
	if f := a.subject.catalogue.fieldAt(path.String()); f != nil && !f.Embedded && f.Source != delta.Guessed && !a.subject.catalogue.isReference(f) && !a.causes[key] {
		a.causes[key] = true
		a.queue(history.Contracts, []form{{changes: changes}})
	}
}

// create queues a creation, unless the subject has had its share. A control always runs, because a finding waits for it.
func (a *admitter) create(priority history.Priority, changes []delta.Change, then func(*loop.T, *simrun.Result)) {
	if a.runs++; a.runs <= maxAdmissionRuns || priority == urgent {
		a.subject.tryLater(priority, Shard{}, history.History{Initial: changes, Oracle: oracle.AdmittedWorks}, then)
	}
}

// queue queues the creation with some forms. Unless that object works, each half of the forms gets its own.
func (a *admitter) queue(priority history.Priority, forms []form) {
	a.create(priority, changesOf(forms), func(t *loop.T, r *simrun.Result) {
		refused := r != nil && slices.ContainsFunc(r.NotCompared, func(e simrun.Exemption) bool { return e.Reason == oracle.RefusedInStatus }) &&
			!a.subject.creation.troubled
		switch {
		case r != nil && !hasFatalFailure(r) && !refused && (len(a.newErrors(r)) == 0 || a.isReady(r)):
		case len(forms) > 1:
			a.queue(priority, forms[:len(forms)/2])
			a.queue(priority, forms[len(forms)/2:])
		case refused:
			a.subject.Tally.Refused = append(a.subject.Tally.Refused, forms[0].changes[0].Path.String())
		case r != nil:
			a.examine(t, forms[0], r)
		}
	})
}

// isReady reports whether the object ends ready, whatever the operator logs.
func (a *admitter) isReady(r *simrun.Result) bool {
	return state.NewLedger(r.Trace, a.subject.Processes).End().SaysReady()
}

// newErrors returns the causes of the errors that the operator keeps logging in a run, and never for the sample.
func (a *admitter) newErrors(r *simrun.Result) (causes []string) {
	s := a.subject
	for _, text := range oracle.ErrorsAbout(jsonobj.String(s.Manifest, "metadata", "name"), r.Trace, s.Processes, s.Created+state.Transient) {
		if cause := oracle.CauseOf(text); !s.creation.errors[cause] {
			causes = append(causes, cause)
		}
	}
	return causes
}

// examine looks for a control if the operator fails for ever with a form.
func (a *admitter) examine(t *loop.T, f form, r *simrun.Result) {
	s := a.subject
	all := slices.DeleteFunc(s.contractor.breachesIn(r), func(b breach) bool { return !s.isOwnKind(b.Object.Kind) })
	if len(all) == 0 || s.creation.errors[all[0].Mistake] || a.causes[all[0].Mistake] || a.awaitsOthers(r) {
		return
	}
	b, c := all[0], f.changes[0]
	a.causes[b.Mistake] = true
	switch {
	case f.control != nil:
		a.control(f, b, []form{{changes: f.control, title: f.title}})
	case c.Remove:
		a.report(t, f, b, "without the optional field "+c.Path.String())
	default:
		a.control(f, b, a.completions(c, b))
	}
}

// awaitsOthers reports whether a form makes the operator create a Job, or an object of another project. The error may
// then be about a result that only a real cluster produces, such as the Secret of a Certificate.
func (a *admitter) awaitsOthers(r *simrun.Result) bool {
	return slices.ContainsFunc(state.NewLedger(r.Trace, a.subject.Processes).Objects, func(o *state.Object) bool {
		return o.Creator() == state.ByOperator && (o.Custom || o.Ref.Kind == "Job") && !a.subject.creation.kinds[o.Ref.Kind]
	})
}

// completions returns a change together with one more optional field beside or below it. The fields that the error
// mentions come first. A boolean is no completion, because it may switch the whole feature off.
func (a *admitter) completions(c delta.Change, b breach) (all []form) {
	s, block := a.subject, c.Path.Parent()
	manifest := delta.Apply(s.Manifest, c)
	switch c.Value.(type) {
	case map[string]any, []any:
		block = c.Path
	}
	for _, f := range s.Fields {
		more := f.Values[0]
		_, has := f.Path.Get(manifest)
		_, isBoolean := more.Value.(bool)
		parent, _ := f.Path.Parent().Get(manifest)
		if has || isBoolean || !f.Path.HasPrefix(block) || len(block) == 1 && parent == nil {
			continue
		}
		// The form's own values must stay, so only the siblings that the object lacks are added.
		more.With = slices.DeleteFunc(slices.Clone(more.With), func(with delta.Change) bool { _, has := with.Path.Get(manifest); return has })
		title := fmt.Sprintf("with %s but without %s", c.Path, outermostAbsent(f.Path, manifest))
		all = append(all, form{changes: []delta.Change{c, more}, title: title})
	}
	said := state.Words(fmt.Sprint(b.Found))
	mentions := func(f form) (n int) {
		path := f.changes[1].Path
		for _, word := range state.Words(path[len(path)-1].Key) {
			if slices.Contains(said, word) {
				n++
			}
		}
		return n
	}
	slices.SortStableFunc(all, func(x, y form) int {
		return cmp.Or(cmp.Compare(len(x.changes[1].Path), len(y.changes[1].Path)), cmp.Compare(mentions(y), mentions(x)))
	})
	return all[:min(len(all), maxControls)]
}

// control tries the controls of a failing form in turn, and reports the form as soon as one works.
func (a *admitter) control(f form, b breach, controls []form) {
	if len(controls) == 0 {
		return
	}
	a.create(urgent, controls[0].changes, func(t *loop.T, r *simrun.Result) {
		if r != nil && !hasFatalFailure(r) && len(a.newErrors(r)) == 0 {
			a.report(t, f, b, controls[0].title)
		} else {
			a.control(f, b, controls[1:])
		}
	})
}

func (a *admitter) report(t *loop.T, f form, b breach, what string) {
	s := a.subject
	if s.campaign.mistakes[b.mistake] != nil {
		return
	}
	b.Title = fmt.Sprintf("the %s %s is admitted, but never works", s.Kind(), what)
	found := s.contractor.failureOf(history.History{Initial: f.changes, Oracle: oracle.AdmittedWorks}, b)
	found.Title = b.Title
	s.report(t, found, b.run)
}
