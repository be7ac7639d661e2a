package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

var admittedWorksOracle = Oracle{
	Name:       "admitted-works",
	Holds:      "the operator does not keep failing",
	Fails:      "the object is admitted, but the operator fails for ever:",
	Premise:    "a custom resource that exists at the end, and is not paused",
	Describe:   describeFailure,
	SuitsCron:  true,
	HasExcuses: true,
	Plan:       planForms,
	Traits:     Traits{Harm: Outage, Fix: ServedOrRefused, NeedsEvidence: true},
	suspects:   (*judge).endlessFailures,
}

// The ways in which an admitted object does not work: its reconcile keeps failing, or only its status reports a problem.
const (
	failsForEver state.Change = "fails-for-ever"
	turnedDown   state.Change = "turned-down"
)

// endlessFailures returns the errors that the operator keeps logging although nothing is missing in the cluster.
func (j *judge) endlessFailures() (all []state.Diff, reason run.Reason) {
	for _, m := range j.specs() {
		j.hasPremise = true
		diffs, why := j.endlessFailure(m)
		all, reason = append(all, diffs...), cmp.Or(reason, why)
	}
	if len(all) == 0 {
		return nil, reason
	}
	return unlessExcused(all, RefusedInStatus, func(d state.Diff) bool { return d.Change == turnedDown || refuses(d.FoundObject.Content()) })
}

func (j *judge) endlessFailure(m *manifest) ([]state.Diff, run.Reason) {
	logged := errorsAbout(m.ref.Name, j.Trace, j.ledger.Processes, j.Trace.Steps[max(j.history.lastStep, 0)].At+state.Transient)
	switch problem := state.ProblemOf(j.end.Content(m.ref)); {
	case state.ReadinessOf(j.end.Content(m.ref)).Ready:
		return nil, ""
	case len(logged) == 0 && problem != "" && j.end.PodsHealthy():
		return []state.Diff{breach(j.end.Objects[m.ref], "", turnedDown, nil, problem)}, ""
	case len(logged) == 0 && j.end.Failing() && j.end.PodsHealthy():
		return nil, RefusedInStatus
	case len(logged) == 0:
		return nil, ""
	case j.history.refused:
		return nil, RefusedEvent
	case j.Unanswered || complaintsIn(j.ledger, j.history.lastStep, len(j.Trace.Steps)).unanswered:
		return nil, UnhealthyBaseline
	case !j.end.PodsHealthy() || slices.ContainsFunc(logged, j.quotesInput):
		return nil, InvalidInput
	case j.waited() == nil:
		return nil, Unfinished
	}
	// The back-off doubles, so an error that persists is logged again in the last two thirds of a run of any length.
	later := j.waited().Trace
	recent := errorsAbout(m.ref.Name, later, j.ledger.Processes, later.End/3)
	if progresses(j.waited(), len(j.Trace.Steps)) {
		return nil, ""
	}
	recurs := func(text string) bool {
		return slices.ContainsFunc(logged, func(other string) bool { return CauseOf(other) == CauseOf(text) })
	}
	if !slices.ContainsFunc(recent, recurs) {
		return nil, ""
	}
	// Several errors may take turns. The first is the likeliest to cause the others.
	all := errorsAbout(m.ref.Name, j.Trace, j.ledger.Processes, 0)
	return []state.Diff{breach(j.end.Objects[m.ref], "", failsForEver, nil, MessageOf(all[slices.IndexFunc(all, recurs)]))}, ""
}

// errorsAbout returns the errors that some processes log about the named object from a time on. Such an error mentions
// the name, or follows the start of a reconcile of that name. A server in the same program may log other errors for ever.
func errorsAbout(name string, t *engine.Trace, processes []string, from time.Duration) (all []string) {
	reconciling := map[string]bool{}
	for i := range t.Notes {
		switch n := &t.Notes[i]; {
		case !slices.Contains(processes, n.Process):
		case n.Op == protocol.QueueGet || n.Op == protocol.QueueDone:
			reconciling[n.Process] = n.Op == protocol.QueueGet && state.HasWord(n.Key, name, nil)
		case n.Op == "error" && n.At >= from && (reconciling[n.Process] || state.HasWord(n.Text, name, nil)):
			all = append(all, n.Text)
		}
	}
	return all
}

// progresses reports whether the operator creates an object from a step on that has never existed before.
func progresses(l *state.Ledger, from int) bool {
	return slices.ContainsFunc(l.Objects, func(o *state.Object) bool {
		return o.Creator() == state.ByOperator && o.Created() >= from &&
			!slices.ContainsFunc(l.Objects, func(earlier *state.Object) bool { return earlier.Ref == o.Ref && earlier.Created() < from })
	})
}

// refusingNames are the parts of a condition's type or reason, or of a phase, that blame the spec. Stalled is kstatus' word.
// demands are the parts of a message that tells the user what the spec lacks.
var (
	refusingNames = []string{"invalid", "validat", "unsupported", "notsupported", "notallowed", "notvalid", "reject", "refus", "misconfig", "stalled"}
	demands       = []string{"is required", "must be set", "must be specified", "must be provided"}
)

// refuses reports whether a status seems to say that the operator does not accept the spec. That is only an excuse.
func refuses(content map[string]any) bool {
	if state.ReadinessOf(content).Ready || state.ProblemOf(content) == "" {
		return false
	}
	blames := func(name string) bool { return state.NamesProblem(name) && containsAny(name, refusingNames) }
	return slices.ContainsFunc(jsonobj.Items(content, "status", "conditions"), func(c map[string]any) bool {
		message := jsonobj.String(c, "message") // an error of the API server about a child has the same words
		return c["status"] == "True" && blames(jsonobj.String(c, "type")) || blames(jsonobj.String(c, "reason")) ||
			containsAny(message, demands) && !strings.Contains(message, " is invalid: ")
	}) || slices.ContainsFunc(state.PhaseFields, func(name string) bool { return containsAny(jsonobj.String(content, "status", name), refusingNames) })
}

// shortestQuote is the length from which a value in an error is no coincidence.
const shortestQuote = 4

// quotesInput reports whether an error quotes a value of a custom resource, or the name of one that another controller
// is to serve. The value is then wrong, or names something that does not exist.
func (j *judge) quotesInput(logged string) bool {
	text := MessageOf(logged)
	for _, o := range j.end.Sorted() {
		if !o.Custom {
			continue
		}
		if !o.IsSpec() && o.Ref.Name != "" && strings.Contains(text, `"`+o.Ref.Name+`"`) {
			return true
		}
		for _, value := range jsonobj.Texts(o.Content()["spec"]) {
			if len(value) >= shortestQuote && value != o.Ref.Name && value != o.Ref.Namespace && state.HasWord(text, value, nil) {
				return true
			}
		}
	}
	return false
}

func describeFailure(d state.Difference) Breach {
	b := Breach{
		Mistake: CauseOf(fmt.Sprint(d.Found)),
		Title:   nameOf(d.Object) + " is admitted, but never works",
		Effect:  fmt.Sprintf("every reconcile of %s fails: %v", nameOf(d.Object), d.Found),
		Remedy:  "handle this form of the spec, or let the schema or a webhook reject it",
		Culprit: ErrorOrigin,
	}
	if d.Change == turnedDown {
		b.Effect, b.Harm, b.Culprit = fmt.Sprintf("the status of %s says: %v", nameOf(d.Object), d.Found), Drift, LastWrite
	}
	return b
}

// An admitter looks for forms of the spec that the schema admits, and with which the operator fails for ever.
//
// A generated value may simply be wrong, so such a failure alone proves nothing. It counts only beside a control: an
// object that has the same values and works. For example, "tls: {}" fails, and "tls: {secretName: a}" works. The
// optional field secretName is then required in fact.
type admitter struct {
	*Pass
	// runs counts the creations so far, and causes holds the errors that have been followed up.
	runs   int
	causes map[string]bool
	// excused counts the doubtful findings.
	excused int
}

const (
	// maxAdmissionRuns bounds the creations of one subject, and maxControls those that look for one control.
	maxAdmissionRuns, maxControls = 60, 8
	// maxExcused is how many errors are reported although the status seems to refuse the spec. Further ones get a remark.
	maxExcused = 2
	// maxFormGroups is how many objects are created for each sort of form, and formsPerCreation how many forms each has.
	maxFormGroups, formsPerCreation = 3, 32
	// maxBlockDepth is the length of the longest path of a block whose smallest form is tried.
	maxBlockDepth = 4
)

// A form is a way to write a part of the spec.
type form struct {
	changes []delta.FieldChange
	// control, if set, is a form that differs only in what this one is about, and title says what that is. Otherwise
	// the controls are the sample for a removal, and the form with one more optional field for anything else.
	control []delta.FieldChange
	title   string
	// isAllowed reports that a validation rule of the CRD is about this very form, and allows it.
	isAllowed bool
}

// planForms spawns the creations with the smallest form of each block, and without each optional field of the sample.
func planForms(p *Pass) {
	a := &admitter{Pass: p, causes: map[string]bool{}}
	p.OnFailingEdit(a.suspect)
	var blocks, removals []form
	for i := range a.Fields {
		f := &a.Fields[i]
		if f.Path[0].Key != "spec" || f.Embedded { // Kubernetes has its own rules for which of its fields are needed
			continue
		}
		if f.Minimal != nil && !f.Present && f.Source != delta.FromShape && len(f.Path) <= maxBlockDepth && !a.isReference(f) {
			blocks = append(blocks, form{changes: []delta.FieldChange{*f.Minimal}})
		}
		if f.Present && !f.Required {
			removals = append(removals, form{changes: []delta.FieldChange{{Path: f.Path, Remove: true}}})
		}
	}
	for i, forms := range [][]form{blocks, a.equalBounds(), removals, a.renamedItems()} {
		for k, group := range groupForms(forms) {
			priority := action.Environment
			if i <= 1 && k == 0 {
				priority = action.Contracts
			}
			a.spawn(priority, group)
		}
	}
}

// isReference reports whether a block has an optional name. Kubernetes' own types of references have one for historical
// reasons, and mean nothing without it.
func (a *admitter) isReference(f *delta.FieldChanges) bool {
	return slices.ContainsFunc(a.Fields, func(other delta.FieldChanges) bool {
		return !other.Required && slices.Equal(other.Path, f.Path.Key("name"))
	})
}

// groupForms returns groups of forms that do not interfere.
func groupForms(forms []form) (groups [][]form) {
	for _, f := range forms {
		i := slices.IndexFunc(groups, func(group []form) bool {
			return len(group) < formsPerCreation && !slices.ContainsFunc(changesOf(group), func(c delta.FieldChange) bool {
				return slices.ContainsFunc(f.changes, func(own delta.FieldChange) bool { return delta.Conflict(c, own) })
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

func changesOf(forms []form) (all []delta.FieldChange) {
	for _, f := range forms {
		all = append(all, f.changes...)
	}
	return all
}

// equalBounds returns a form for each pair of numbers such as minReplicas and maxReplicas.
func (a *admitter) equalBounds() (all []form) {
	for _, low := range a.Fields {
		name, isLow := strings.CutPrefix(low.Path[len(low.Path)-1].Key, "min")
		i := slices.IndexFunc(a.Fields, func(f delta.FieldChanges) bool {
			return isLow && slices.Equal(f.Path, low.Path.Parent().Key("max"+name))
		})
		n, isNumber := low.Values[0].Value.(int64)
		if i < 0 || !isNumber {
			continue
		}
		bounds := func(high int64) []delta.FieldChange {
			return []delta.FieldChange{low.Values[0], {Path: a.Fields[i].Path, Value: high}}
		}
		reversed := action.History{Initial: bounds(n)}
		reversed.Initial[0].Value = n + 1
		all = append(all, form{
			changes: bounds(n), control: bounds(n + 1), title: fmt.Sprintf("whose %s equals %s", low.Path, a.Fields[i].Path),
			isAllowed: reversed.Script(&a.Target).Unusable,
		})
	}
	return all
}

// renamedItems returns a form for each named item of the sample to which nothing else in the sample refers.
func (a *admitter) renamedItems() (all []form) {
	for _, f := range a.Fields {
		name, _ := f.Path.Get(a.Manifest)
		isName := len(f.Path) > 2 && f.Path[len(f.Path)-1].Key == "name" && f.Path[len(f.Path)-2].Item
		if c := f.Values[0]; isName && f.Present && len(c.Objects) == 0 && f.Source != delta.Guessed &&
			strings.Count(jsonobj.Format(a.Manifest["spec"]), jsonobj.Format(name)) == 1 {
			all = append(all, form{
				changes: []delta.FieldChange{c}, control: []delta.FieldChange{{Path: f.Path, Value: name}}, title: fmt.Sprintf("whose %s is not %s", f.Path, jsonobj.Format(name)),
			})
		}
	}
	return all
}

// suspect spawns the creation with an edit after which a survey has seen a new error.
func (a *admitter) suspect(changes []delta.FieldChange, cause string) {
	if len(changes) != 1 || a.causes[cause] {
		return
	}
	path := changes[0].Path
	key := path[:min(len(path), 2)].String() + " " + cause
	if f := a.FieldAt(path.String()); f != nil && !f.Embedded && f.Source != delta.Guessed && !a.isReference(f) && !a.causes[key] {
		a.causes[key] = true
		a.spawn(action.Contracts, []form{{changes: changes}})
	}
}

// spawn spawns the task that tries some forms, unless the subject has had its share.
func (a *admitter) spawn(priority action.Priority, forms []form) {
	if a.runs++; a.runs <= maxAdmissionRuns {
		a.Spawn(priority, func(t *PlanTask) { a.try(t, priority, forms) })
	}
}

// try creates an object with some forms. Unless that object works, each half of the forms gets its own.
func (a *admitter) try(t *PlanTask, priority action.Priority, forms []form) {
	o := t.Try(action.History{Initial: changesOf(forms)})
	refused := a.isRefused(o)
	switch {
	case o.LeftOut || o.IsJudged() && !refused && (!a.hasNewErrors(o.Run) || a.isReady(o.Run)):
	case len(forms) > 1:
		a.spawn(priority, forms[:len(forms)/2])
		a.spawn(priority, forms[len(forms)/2:])
	case refused && !forms[0].isAllowed && (a.excused == maxExcused || !slices.ContainsFunc(o.Found, keepsFailing)):
		a.Remark(fmt.Sprintf("the status of the %s refuses a form of %s that the schema admits; a validation rule would tell the user at once",
			a.Kind(), forms[0].changes[0].Path))
	default:
		a.examine(t, forms[0], o)
	}
}

// isRefused reports whether the status of an object seems to refuse its spec, unlike that of the sample.
func (a *admitter) isRefused(o TryResult) bool {
	return o.Run != nil && !a.Creation.Troubled && slices.ContainsFunc(o.Run.NotCompared, func(e run.Exemption) bool { return e.Reason == RefusedInStatus })
}

func keepsFailing(d state.Difference) bool { return d.Change == failsForEver }

// isReady reports whether the object ends ready, whatever the operator logs.
func (a *admitter) isReady(r *run.Result) bool {
	return state.NewLedger(r.Trace, a.Processes).End().SaysReady()
}

// hasNewErrors reports whether the operator keeps logging an error in a run that it never logs for the sample.
func (a *admitter) hasNewErrors(r *run.Result) bool {
	logged := errorsAbout(jsonobj.String(a.Manifest, "metadata", "name"), r.Trace, a.Processes, a.Created+state.Transient)
	return slices.ContainsFunc(logged, func(text string) bool { return !a.Creation.Errors[CauseOf(text)] })
}

// examine reports a form with which the operator fails for ever, if a control works.
func (a *admitter) examine(t *PlanTask, f form, o TryResult) {
	i := slices.IndexFunc(o.Found, func(d state.Difference) bool { return kindOf(d.Object) == a.Kind() })
	if i < 0 || !keepsFailing(o.Found[i]) && !f.isAllowed {
		return
	}
	d := o.Found[i]
	cause := describeFailure(d).Mistake
	if a.Creation.Errors[cause] || a.causes[cause] || a.awaitsOthers(o.Run) {
		return
	}
	a.causes[cause] = true
	var what string
	switch c := f.changes[0]; {
	case f.control != nil:
		what = a.firstWorking(t, []form{{changes: f.control, title: f.title}})
	case c.Remove:
		what = "without the optional field " + c.Path.String()
	default:
		what = a.firstWorking(t, a.completions(c, d))
	}
	if what == "" {
		return
	}
	e := BreachEvidence{Difference: d, Run: o.Run, History: action.History{Initial: f.changes}}
	e.Title = fmt.Sprintf("the %s %s is admitted, but never works", a.Kind(), what)
	if a.isRefused(o) && !f.isAllowed {
		e.Excuse = ExcuseOf(RefusedInStatus)
		a.excused++
	}
	t.Report(e)
}

// firstWorking tries some controls in turn, and returns the title of the first that works, or "". A finding waits for
// them, so they run even if the subject has had its share.
func (a *admitter) firstWorking(t *PlanTask, controls []form) string {
	for _, control := range controls {
		a.runs++
		t.Requeue(action.Urgent)
		if o := t.Try(action.History{Initial: control.changes}); o.LeftOut {
			break
		} else if o.IsJudged() && !a.hasNewErrors(o.Run) && !a.isRefused(o) {
			return control.title
		}
	}
	return ""
}

// awaitsOthers reports whether a form makes the operator create a Job, or an object of another project. The error may
// then be about a result that only a real cluster produces, such as the Secret of a Certificate.
func (a *admitter) awaitsOthers(r *run.Result) bool {
	return slices.ContainsFunc(state.NewLedger(r.Trace, a.Processes).Objects, func(o *state.Object) bool {
		return o.Creator() == state.ByOperator && (o.Custom || o.Ref.Kind == "Job") && !a.Creation.Kinds[o.Ref.Kind]
	})
}

// completions returns a change together with one more optional field beside or below it. The fields that the error
// mentions come first. A boolean is no completion, because it may switch the whole feature off.
func (a *admitter) completions(c delta.FieldChange, d state.Difference) (all []form) {
	block := c.Path.Parent()
	manifest := delta.Apply(a.Manifest, c)
	switch c.Value.(type) {
	case map[string]any, []any:
		block = c.Path
	}
	for _, f := range a.Fields {
		more := f.Values[0]
		_, has := f.Path.Get(manifest)
		_, isBoolean := more.Value.(bool)
		parent, _ := f.Path.Parent().Get(manifest)
		if has || isBoolean || !f.Path.HasPrefix(block) || len(block) == 1 && parent == nil {
			continue
		}
		// The form's own values must stay, so only the siblings that the object lacks are added.
		more.With = slices.DeleteFunc(slices.Clone(more.With), func(with delta.FieldChange) bool { _, has := with.Path.Get(manifest); return has })
		title := fmt.Sprintf("with %s but without %s", c.Path, f.Path.OutermostAbsent(manifest))
		all = append(all, form{changes: []delta.FieldChange{c, more}, title: title})
	}
	said := state.Words(fmt.Sprint(d.Found))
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
