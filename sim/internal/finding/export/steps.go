package export

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	patches "gopkg.in/evanphx/json-patch.v4"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A planner turns the timeline of a failing run into an ExportPlan.
type planner struct {
	recording
	options options
	// violation is empty for a panic or a loop.
	violation *run.OracleFailure
	ExportPlan
	// manifests holds what the user has written so far, for each object that exists.
	manifests map[engine.Ref]map[string]any
	// awaited is the latest value of the expectation that a step waits for.
	awaited string
}

// An action is an event of the timeline, and the step of the trace in which it happened.
type action struct {
	*scenario.Event
	step   int
	target engine.Ref
}

// plan turns the actions of a run into steps. begin returns the actions that the finding needs, and conclude adds what
// follows the last one. Either may set the expectation.
func (p *planner) plan(r *run.Result, begin func([]action) ([]action, error), conclude func(last action) error) (*ExportPlan, error) {
	p.recording = record(r)
	actions, err := p.actions()
	if err == nil {
		actions, err = begin(actions)
	}
	if err != nil {
		return nil, err
	}
	p.about, p.manifests, p.awaited, p.timeout = p.Scenario.Description, map[engine.Ref]map[string]any{}, absent, patience
	p.validators = validatorsOf(p.recording)
	p.carryGiven(actions)
	for i, a := range actions {
		if i > 0 {
			p.converge(actions[i-1], a)
		} else if slices.ContainsFunc(p.steps, func(s step) bool { return state.IsCustom(p.manifests[s.origin]) }) {
			p.converge(action{}, a) // the operator has worked on the initial objects since the first step
		}
		if err := p.add(a, i == len(actions)-1); err != nil {
			return nil, fmt.Errorf("line %d: %w", a.Pos.Line, err)
		}
	}
	if err := conclude(actions[len(actions)-1]); err != nil {
		return nil, err
	}
	p.findLimits()
	p.relocate(!p.options.inPlace)
	return &p.ExportPlan, nil
}

// expectValue states a difference of the violation, which needs all actions.
func (p *planner) expectValue(all []action) (_ []action, err error) {
	p.expectation, err = p.expectationOf(p.violation)
	return all, err
}

// actions returns the events that changed the cluster.
func (p *planner) actions() (all []action, _ error) {
	for _, e := range p.Events {
		a := action{Event: &p.Scenario.Timeline[e.Index], step: e.Step}
		point := a.Point()
		a.target = engine.ParseKey(point.Kind, point.Object)
		switch a.Do.(type) {
		case *event.Mark:
			continue
		case *event.Apply, *event.Patch, *event.Delete:
		default:
			return nil, fmt.Errorf("line %d: the finding needs a fault: expected only apply, patch and delete in the timeline, found %s", a.Pos.Line, point.Verb)
		}
		if e.Failed || e.Step >= len(p.Trace.Steps) {
			continue
		}
		if len(all) > 0 && p.at(a.step)-p.at(all[len(all)-1].step) > longestWait {
			return nil, tooLong(p.at(a.step) - p.at(all[len(all)-1].step))
		}
		all = append(all, a)
	}
	if len(all) == 0 {
		return nil, errors.New("expected a timeline that creates an object, found none")
	}
	return all, nil
}

func tooLong(wait time.Duration) error {
	return fmt.Errorf("the finding needs virtual time: expected waits of at most %v, found one of %v", longestWait, wait.Round(time.Second))
}

func (p *planner) at(step int) time.Duration { return p.Trace.Steps[step].At }

// carryGiven creates the initial objects that the actions change or name, and the custom resources beside them. The
// other initial objects belong to the installation, which the cluster has.
func (p *planner) carryGiven(actions []action) {
	// The user's objects are the custom resources that the actions are about, and what the actions create.
	own := slices.DeleteFunc(slices.Clone(p.ledger.Objects), func(o *state.Object) bool {
		return !slices.ContainsFunc(actions, func(a action) bool { return o.Created() == a.step || o.IsSpec() && o.Ref == a.target })
	})
	for _, given := range p.Scenario.Given.Objects {
		ref := engine.ParseKey(given.Kind, given.Key())
		isTarget := slices.ContainsFunc(actions, func(a action) bool { return a.target == ref })
		isBeside := slices.ContainsFunc(own, func(o *state.Object) bool { return o.Ref.Namespace == ref.Namespace })
		isNamed := slices.ContainsFunc(own, func(o *state.Object) bool {
			return slices.ContainsFunc(o.Revisions, func(r *state.ObjectVersion) bool { return r.By == state.ByUser && r.Fields().Names(ref.Name) })
		})
		o, ok := p.locate(ref)
		switch {
		case ok && isBeside && ref.Namespace != "" && (isNamed || isTarget || state.IsCustom(given.Content)):
			p.manifests[ref], p.steps = given.Content, append(p.steps, step{verb: create, probe: probe{object: o}, body: given.Content})
		case ok && isNamed && ref.Namespace == "" && ref.Kind != "Namespace" && (state.IsCustom(given.Content) || ref.Kind == "StorageClass"):
			p.notes = append(p.notes, fmt.Sprintf("The simulated cluster also had the %s.", o))
		}
	}
}

// add appends the steps of an action.
func (p *planner) add(a action, isLast bool) error {
	o, ok := p.locate(a.target)
	if !ok {
		return fmt.Errorf("expected an object with a fixed name, found %s: select it by its labels", a.target)
	}
	s, before := step{probe: probe{object: o}}, p.manifests[a.target]
	switch e := a.Do.(type) {
	case *event.Apply:
		if len(jsonobj.Map(e.Object.Content, "status")) > 0 {
			return needsStatus(o)
		}
		p.manifests[a.target] = e.Object.Content
		s.verb, s.body = create, e.Object.Content
		if o.kind == "Namespace" { // the plan creates its namespaces first
			before = namespaceOf(o.ref.Name)
		} else if before == nil && p.ledger.Find(a.target, a.step) != nil {
			return fmt.Errorf("expected a patch of %s, which the timeline has not created, found apply", o)
		}
		if before != nil {
			patch, err := difference(before, e.Object.Content)
			if err != nil || len(patch) == 0 {
				return err
			}
			s.verb, s.body = mergePatch, patch
		}
	case *event.Patch:
		if e.Subresource != "" {
			return needsStatus(o)
		}
		if s.verb, s.body = mergePatch, e.Merge; before != nil {
			p.manifests[a.target] = jsonobj.MergePatch(before, e.Merge)
		}
	case *event.Delete:
		s.verb, s.selector, s.propagation, s.grace = remove, e.Selector, e.Propagation, e.GracePeriod
		if changes := p.Trace.Steps[a.step].Changes; e.Selector != "" && len(changes) > 0 {
			s.ref.Namespace = changes[0].Ref.Namespace
		}
		delete(p.manifests, a.target)
	}
	isOwn := s.ref.Namespace != "" && slices.ContainsFunc(p.steps, func(c step) bool { return c.verb == create && c.ref.Namespace == s.ref.Namespace })
	if s.verb != create && before == nil && !isOwn && o.kind != "Namespace" {
		return fmt.Errorf("the finding changes the %s, and an exported test changes only what is its own", o)
	}
	s.mayBeRejected = s.verb != remove && (a.MayBeRejected || state.IsCustom(p.manifests[a.target]) && p.rejectionFixes(s.verb, isLast))
	p.steps = append(p.steps, s)
	return nil
}

func needsStatus(o object) error {
	return fmt.Errorf("the finding needs a fake: the timeline writes the status of %s in place of its controller", o)
}

// rejectionFixes reports whether the violation is fixed if a schema or a webhook rejects a write of a custom resource.
func (p *planner) rejectionFixes(v verb, isLast bool) bool {
	switch p.violation.Oracle {
	case oracle.Recovers:
		return !isLast // the last write corrects the spec
	case oracle.PathIndependent:
		return v == mergePatch // the field becomes immutable
	}
	if p.crash != nil {
		return isLast
	}
	return p.mayBeRefused() || v == mergePatch && oracle.BreachOf(p.violation.Oracle, p.difference).RejectingFixes
}

// mayBeRefused reports whether a fix may refuse the user's object altogether.
func (p *planner) mayBeRefused() bool {
	return oracle.TraitsOf(p.violation.Oracle).Fix == oracle.ServedOrRefused
}

// difference returns the merge patch from one manifest to another. Like kubectl apply, it keeps what others have added.
func difference(from, to map[string]any) (patch map[string]any, _ error) {
	old, err := json.Marshal(from)
	if err != nil {
		return nil, err
	}
	text, err := patches.CreateMergePatch(old, []byte(jsonobj.Format(to)))
	if err != nil {
		return nil, err
	}
	return patch, kjson.Unmarshal(text, &patch)
}

// converge waits between two actions for what the operator did in the failing run, and then for as long as the
// simulated cluster kept changing.
func (p *planner) converge(last, next action) {
	then := p.ledger.Before(next.step)
	if o := then.Objects[p.want.origin]; o != nil && o.Creator() != state.ByUser || p.awaited != absent {
		// A value that has not changed since the previous wait may be the bug itself.
		if value := p.want.in(then.Content(p.want.origin)); value != p.awaited && state.Blur(value) == value {
			p.await(probe{object: p.want.object, path: p.want.path, value: value})
			p.awaited, p.sawOperator = value, true
		}
	}
	p.awaitBinding(then)
	target, ok := p.locate(next.target)
	switch o := then.Objects[next.target]; {
	case ok && o != nil && o.Creator() != state.ByUser && next.target != p.want.origin:
		p.await(exists(target))
		p.sawOperator = true
	case ok && o == nil && slices.ContainsFunc(p.steps, func(s step) bool { return s.verb == remove && s.origin == next.target }):
		p.await(isGone(target))
	}
	p.awaitOperator(last.step, next.step)
	whole := (p.at(next.step) - p.at(last.step)).Round(time.Second)
	if p.options.wholePauses {
		p.pause(whole)
	} else if busy, has := p.lastChange(last.step, next.step); has {
		p.pause(min(roundUp(busy-p.at(last.step)), whole))
	}
}

func (p *planner) await(until probe) { p.steps = append(p.steps, step{verb: await, probe: until}) }

func (p *planner) pause(d time.Duration) {
	if d > 0 {
		p.steps, p.timeout = append(p.steps, step{verb: sleep, pause: d}), max(p.timeout, patience+d)
	}
}

// lastChange returns the time of the last write between two steps of the trace, if the operator has made any of them.
func (p *planner) lastChange(from, to int) (at time.Duration, byOperator bool) {
	for _, o := range p.ledger.Objects {
		for _, r := range o.Revisions {
			if r.Step > from && r.Step < to {
				at, byOperator = max(at, p.at(r.Step)), byOperator || r.By == state.ByOperator
			}
		}
	}
	return at, byOperator
}

// awaitOperator waits for the first child or status that the operator wrote between two steps of the trace, unless an
// earlier wait has shown that the operator runs. A fix that refuses the object may write neither.
func (p *planner) awaitOperator(from, to int) {
	if p.sawOperator || p.mayBeRefused() {
		return
	}
	then := p.ledger.Before(to)
	isDisputed := func(ref engine.Ref) bool {
		return slices.ContainsFunc(p.violation.Differences, func(d state.Difference) bool { return d.Object == ref && d.Field == "" })
	}
	var signs []probe
	for _, o := range p.ledger.Objects {
		if child, ok := p.locate(o.Ref); ok && o.Creator() == state.ByOperator && o.Created() > from && o.Created() < to && o.Deleted >= to && !isDisputed(o.Ref) {
			signs = append(signs, exists(child))
		}
	}
	for _, o := range then.Specs() {
		if written := p.writtenTo(o); written.kind != "" && p.manifests[o.Ref] != nil && written.accepts(written.in(o.Content())) {
			signs = append(signs, written)
		}
	}
	if p.sawOperator = len(signs) > 0; p.sawOperator {
		p.await(signs[0])
	}
}

// writtenTo returns the probe that the operator has given one of the user's objects a status or a finalizer. It has no
// kind if kubectl cannot name the object.
func (r recording) writtenTo(o *state.Object) probe {
	located, _ := r.locate(o.Ref)
	written := probe{object: located, path: "{.status}{.metadata.finalizers}", not: true}
	written.value = written.in(o.Revisions[0].Content)
	return written
}

// conclude adds what follows the last action, and finds how long the expectation must hold.
func (p *planner) conclude(last action) error {
	if p.difference.Change == state.Recreated {
		return p.holdOwner()
	}
	p.awaitOperator(last.step, len(p.Trace.Steps))
	if !p.sawOperator && p.want.accepts(p.want.in(p.manifests[p.want.origin])) {
		return fmt.Errorf("the operator writes nothing to wait for, so a cluster without it would pass the check that %s", p.claim)
	}
	if p.otherwise != nil && p.otherwise.value != "" { // without an operator, the status differs too
		p.await(probe{object: p.otherwise.object, path: p.otherwise.path, not: true})
	}
	// The bug may take its time, so the expectation must hold for as long as it did in the failing run.
	var wrongSince time.Duration
	for _, o := range p.ledger.Objects {
		if o.Ref != p.want.origin {
			continue
		}
		held := p.want.accepts(absent)
		for _, r := range o.Revisions {
			if held && r.Step > last.step {
				wrongSince = max(wrongSince, p.at(r.Step)-p.at(last.step))
			}
			held = p.want.accepts(p.want.in(r.Content))
		}
		if held && o.Deleted != state.Never {
			wrongSince = max(wrongSince, p.at(o.Deleted)-p.at(last.step))
		}
	}
	if p.hold = roundUp(wrongSince); wrongSince > longestWait {
		return tooLong(wrongSince)
	}
	if p.difference.Change == state.Stuck && p.difference.Field != "" {
		p.releaseFinalizers(p.want.object)
	}
	return nil
}

// releaseFinalizers lets the clean-up end a deletion that the operator never finishes.
func (p *planner) releaseFinalizers(o object) {
	p.release = append(p.release, step{verb: mergePatch, probe: probe{object: o}, body: map[string]any{"metadata": map[string]any{"finalizers": nil}}})
}

// holdFinalizer keeps an owner while the plan deletes its children.
const holdFinalizer = "example.com/hold"

// holdOwner takes the race out of a child that is created again. The garbage collector and the operator would take
// turns until the owner goes, and leave nothing to see. The plan keeps the owner, and deletes the children itself.
func (p *planner) holdOwner() error {
	isOwner := func(s step, of *state.Object) bool {
		return slices.ContainsFunc(p.ledger.Objects, func(o *state.Object) bool { return o.Ref == s.origin && of.OwnedBy(o.UID()) })
	}
	child := p.ledger.Objects[slices.IndexFunc(p.ledger.Objects, func(o *state.Object) bool { return o.Ref == p.want.origin })]
	deletion := slices.IndexFunc(p.steps, func(s step) bool { return s.verb == remove && isOwner(s, child) })
	creation := slices.IndexFunc(p.steps, func(s step) bool { return s.verb == create && isOwner(s, child) })
	if creation < 0 || deletion < creation {
		return fmt.Errorf("expected a timeline that creates and deletes the owner of %s, found none", p.want.object)
	}
	owner := &p.steps[creation]
	finalizers := jsonobj.List(owner.body.(map[string]any), "metadata", "finalizers")
	owner.body = jsonobj.MergePatch(owner.body.(map[string]any), map[string]any{"metadata": map[string]any{"finalizers": append([]any{holdFinalizer}, finalizers...)}})
	p.release = append(p.release, step{verb: jsonPatch, probe: owner.probe, body: []any{
		map[string]any{"op": "test", "path": "/metadata/finalizers/0", "value": holdFinalizer}, map[string]any{"op": "remove", "path": "/metadata/finalizers/0"},
	}})
	p.steps, p.hold = p.steps[:deletion+1], settle
	p.steps[deletion].propagation = ""
	p.steps[deletion].comment = "The finalizer " + holdFinalizer + " keeps the owner, as a foreground deletion does. The next steps delete its children, as the garbage collector does."
	owned := p.steps[deletion]
	p.pause(settle)
	for _, o := range p.ledger.Objects {
		sibling, ok := p.locate(o.Ref)
		if ok && isOwner(owned, o) && o.Ref.Namespace == cmp.Or(owned.ref.Namespace, o.Ref.Namespace) &&
			!slices.ContainsFunc(p.steps[deletion:], func(s step) bool { return s.origin == o.Ref }) {
			p.steps = append(p.steps, step{verb: remove, probe: probe{object: sibling}})
		}
	}
	return nil
}
