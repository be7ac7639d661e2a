package export

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A ScenarioRunner runs a scenario with the code of a finding.
type ScenarioRunner func(*run.LoadedScenario) *run.Result

// Rehearse returns the plan of a failing run, after further runs have shown that the plan fails in the same way.
func Rehearse(r *run.Result, run ScenarioRunner) (*ExportPlan, error) {
	p, err := rehearseWith(r, run, options{})
	if errors.Is(err, errTiming) { // a requeue that is still pending after a short pause may repair the damage
		return rehearseWith(r, run, options{wholePauses: true})
	}
	return p, err
}

var errTiming = errors.New("the finding needs the timing or the initial objects of its scenario")

func rehearseWith(r *run.Result, run ScenarioRunner, o options) (*ExportPlan, error) {
	p, err := planOf(r, o)
	if err != nil {
		return nil, err
	}
	given, rehearsed := withoutFakes(r.Scenario.Given), p
	whole, err := rehearser{p}.showsBug(r, given, run)
	if err != nil {
		// The operator may watch only the namespace of its sample.
		o.inPlace = true
		inPlace, _ := planOf(r, o) // it has succeeded before
		var again error
		if whole, again = (rehearser{inPlace}).showsBug(r, given, run); again != nil {
			return nil, rehearser{inPlace}.explain(again, r, run)
		}
		if rehearsed = inPlace; len(p.namespaces) != 1 { // one of them is likely to be the operator's
			return nil, fmt.Errorf("the finding needs the namespaces %s, and an exported test works in its own, where %w", strings.Join(inPlace.namespaces, " and "), err)
		}
		p.notes = append(p.notes, fmt.Sprintf("As it was installed in the simulation, the operator shows this in the namespace %s only. Have it watch %s too.",
			inPlace.namespaces[0], p.namespaces[0]))
	}
	if p.noSpec == nil {
		p.noSpec = rehearser{rehearsed}.whyNotInEnvtest(r, whole, run)
	}
	return p, nil
}

// A rehearser runs a plan in the simulation.
type rehearser struct{ *ExportPlan }

// explain says what a rehearsal without fakes has lacked.
func (p rehearser) explain(failure error, failing *run.Result, run ScenarioRunner) error {
	if fakes := fakesOf(failing.Scenario.Given); len(fakes) > 0 {
		_, err := p.showsBug(failing, failing.Scenario.Given, run)
		if err == nil {
			return fmt.Errorf("the finding needs a fake: without the scenario's %s, %w", strings.Join(fakes, " and "), failure)
		}
		failure = err
	}
	return fmt.Errorf("%w: in a simulated run of the exported steps, %w", errTiming, failure)
}

// whyNotInEnvtest rehearses the plan with only an API server. whole is its rehearsal in a whole cluster.
func (p rehearser) whyNotInEnvtest(failing *run.Result, whole recording, run ScenarioRunner) error {
	const lacks = "envtest has no scheduler, kubelet or controllers of Kubernetes, and in a simulated run without them, "
	given := whole.Scenario.Given
	given.Fakes, given.Pods = nil, nil
	bare, err := p.showsBug(failing, given, run)
	if err != nil {
		return fmt.Errorf(lacks+"%w: export a script instead", err)
	}
	for _, role := range whole.children() {
		if !slices.Contains(bare.children(), role) {
			return fmt.Errorf(lacks+"the operator does not create %s %s: export a script instead", role.Kind, role.Name)
		}
	}
	return nil
}

// fakesOf returns the keywords under given that fake more than what every cluster has.
func fakesOf(g scenario.Given) []string {
	plain := withoutFakes(g)
	has := map[string]bool{
		"applications": len(g.Applications) > 0, "exec": len(g.Exec) > 0, "logs": len(g.Logs) > 0, "neighbours": len(g.Neighbours) > 0,
		"stages": len(g.Stages) > 0, "systems": len(g.Systems) > 0, "webhooks": len(g.Webhooks) > 0,
		"pods": len(g.Pods) > len(plain.Pods), "fakes": len(g.Fakes) > len(plain.Fakes),
	}
	maps.DeleteFunc(has, func(_ string, is bool) bool { return !is })
	return slices.Sorted(maps.Keys(has))
}

func withoutFakes(g scenario.Given) scenario.Given {
	g.Around = scenario.Around{Leaks: g.Leaks, RBAC: g.RBAC, Pods: slices.DeleteFunc(slices.Clone(g.Pods), func(p scenario.Pods) bool {
		// startWithout stands for the rest of the installation, which a cluster has.
		return !reflect.DeepEqual(p, scenario.Pods{Match: p.Match, Image: p.Image, StartWithout: p.StartWithout, Pos: p.Pos})
	})}
	g.Fakes = slices.DeleteFunc(slices.Clone(g.Fakes), func(name string) bool {
		return !slices.ContainsFunc(cluster.Fakes(), func(d fakekit.Definition) bool { return d.Name == name })
	})
	return g
}

// showsBug rehearses the plan, and fails unless the expectation is unmet in the same way as in the failing run.
func (p rehearser) showsBug(failing *run.Result, given scenario.Given, run ScenarioRunner) (recording, error) {
	r, err := p.rehearse(failing, given, run)
	if err != nil {
		return r, err
	}
	if p.passesIn(r) {
		return r, errors.New("the bug does not show")
	}
	if p.crash != nil {
		return r, p.whyAnotherPanic(r)
	}
	if found := p.want.in(r.ledger.End().Content(p.want.ref)); p.loop == nil && state.Blur(found) != state.Blur(p.found) {
		return r, fmt.Errorf("%s of %s is %q, not %q", p.want.path, p.want.object, found, p.found)
	}
	return r, nil
}

// passesIn reports whether the expectation holds at the end of a rehearsal.
func (p rehearser) passesIn(r recording) bool {
	switch {
	case p.crash != nil:
		return crashOf(r.Result) == nil
	case p.loop != nil:
		return p.restsIn(r)
	}
	holds := func(c *probe) bool { return c != nil && c.accepts(c.in(r.ledger.End().Content(c.ref))) }
	return holds(&p.want) || holds(p.otherwise)
}

// commandTime is the time that a rehearsal gives to each write.
const commandTime = 100 * time.Millisecond

// rehearse runs the steps in the cluster of a failing run, with other initial state. It fails if a write is rejected, or
// if a wait would not end.
func (p rehearser) rehearse(failing *run.Result, given scenario.Given, result ScenarioRunner) (recording, error) {
	s := *failing.Scenario.Scenario
	s.Given, s.Timeline, s.Expect, s.Verdicts, s.Grace = given, nil, nil, scenario.Verdicts{}, 0
	now := failing.Trace.Steps[failing.Events[0].Step].At
	add := func(do event.Action) {
		s.Timeline, now = append(s.Timeline, scenario.Event{At: new(now), Do: do}), now+commandTime
	}
	for _, name := range p.namespaces {
		add(&event.Apply{Object: &scenario.Object{Kind: "Namespace", Content: namespaceOf(name)}})
	}
	waits := map[int][]probe{} // by the index of the event that follows
	for _, step := range p.steps {
		switch body, _ := step.body.(map[string]any); step.verb {
		case create:
			add(&event.Apply{Object: &scenario.Object{Kind: step.ref.Kind, Content: body}})
		case mergePatch:
			add(&event.Patch{Kind: step.ref.Kind, Name: step.ref.Key(), Merge: body})
		case remove:
			do := &event.Delete{Kind: step.ref.Kind, Selector: step.selector, GracePeriod: step.grace, Propagation: step.propagation}
			if step.selector == "" {
				do.Name = step.ref.Key()
			}
			add(do)
		case await:
			waits[len(s.Timeline)] = append(waits[len(s.Timeline)], step.probe)
		case sleep:
			now += step.pause
		}
	}
	s.Until = now + p.hold + p.timeout
	compiled, err := failing.Scenario.Simulator().Compile(&s)
	if err != nil {
		return recording{}, err
	}
	r := record(result(compiled))
	if r.Status != run.Judged {
		return r, fmt.Errorf("the run is %s", r.Status)
	}
	for i, e := range append(slices.Clone(r.Events), run.DoneEvent{Index: len(s.Timeline), Step: len(r.Trace.Steps)}) {
		for _, wait := range waits[e.Index] {
			if found := wait.in(r.ledger.Before(e.Step).Content(wait.ref)); !wait.accepts(found) {
				return r, fmt.Errorf("%s of %s stays %q", wait.path, wait.object, found)
			}
		}
		if e.Index != i {
			return r, errors.New("the run ends before its last step")
		} else if e.Failed && r.Trace.Steps[e.Step].Point.Verb != "delete" { // as with --ignore-not-found
			return r, fmt.Errorf("a write fails: %s", r.Trace.Steps[e.Step].Outcome)
		}
	}
	return r, nil
}

func namespaceOf(name string) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}
}

// children returns the roles of the objects that the operator has created for the user's.
func (r recording) children() (roles []engine.Ref) {
	for _, o := range r.ledger.Objects {
		if o.Creator() == state.ByOperator && !o.Startup {
			roles = append(roles, state.RoleOf(o))
		}
	}
	return roles
}
