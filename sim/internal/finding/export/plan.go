package export

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The times of a plan.
const (
	// settle is the unit of pauses, and the least time for which the final check must hold.
	settle = 5 * time.Second
	// patience is how long a check waits, in addition to the time that the simulation needed.
	patience = time.Minute
	// longestWait is the longest time between two events that is worth spending in real time.
	longestWait = 15 * time.Minute
)

// An ExportPlan is a finding as steps on a real cluster, and a check that fails until the bug is fixed.
type ExportPlan struct {
	about string
	// namespaces are created before the steps, and deleted after them.
	namespaces []string
	steps      []step
	expectation
	// release removes the finalizers that would keep a namespace.
	release []step
	// timeout is how long a check waits.
	timeout time.Duration
	// notes say what else the cluster needs.
	notes []string
	// validators are the names of the operator's admission webhooks and policies.
	validators []string
	// sawOperator reports that a step waits for something that only the operator does.
	sawOperator bool
	// needsExpansion reports that a fix makes a claim grow.
	needsExpansion bool
	// noSpec, if set, says why a spec cannot show the finding.
	noSpec error
}

// An object is the target of a step or a check.
type object struct {
	// ref has the namespace of the plan, and origin that of the finding.
	ref, origin      engine.Ref
	apiVersion, kind string
	// resource is the name of the kind for kubectl, such as deployments.apps.
	resource string
}

func (o object) String() string { return o.kind + " " + o.ref.Name }

// A probe compares a value of an object with a text.
type probe struct {
	object
	// path is a JSONPath template, as kubectl takes it.
	path  string
	value string
	not   bool
}

// absent is the value of every path of an object that does not exist.
const absent = "(no object)"

func (p probe) accepts(value string) bool { return (value == p.value) != p.not }

// A verb is what a step does.
type verb int

const (
	create verb = iota
	mergePatch
	jsonPatch
	remove
	await
	sleep
)

// A step is one action of a plan.
type step struct {
	verb verb
	// probe is the condition of await. The other verbs use only its object.
	probe
	// body is a manifest or a patch.
	body any
	// selector, propagation and grace are options of remove.
	selector, propagation string
	grace                 *time.Duration
	pause                 time.Duration
	// mayBeRejected reports that to reject this write is a way to fix the bug.
	mayBeRejected bool
	// comment explains a step that the finding does not have.
	comment string
}

// A recording is a run with the means to look up its objects.
type recording struct {
	*run.Result
	ledger *state.Ledger
}

func record(r *run.Result) recording {
	var processes []string
	for _, c := range r.Scenario.Controllers {
		processes = append(processes, c.Name)
	}
	return recording{r, state.NewLedger(r.Trace, processes)}
}

// locate returns an object of the run, still in its namespace. It returns false if kubectl cannot name the object,
// because that is a record of a fake, or because its name is generated.
func (r recording) locate(ref engine.Ref) (object, bool) {
	resources := r.Scenario.Simulator().Resources()
	i := slices.IndexFunc(resources, func(k apiserver.Resource) bool {
		return k.Key == ref.Kind || k.Key == "" && k.Kind == ref.Kind || k.Kind+"."+k.Group == ref.Kind
	})
	isGenerated := slices.ContainsFunc(r.ledger.Objects, func(o *state.Object) bool { return o.Ref == ref && o.Creator() != state.ByUser }) &&
		state.Role(ref.Name) != ref.Name
	if i < 0 || resources[i].Internal || isGenerated {
		return object{}, false
	}
	k := &resources[i]
	o := object{ref: ref, origin: ref, apiVersion: k.GVK().GroupVersion().String(), kind: k.Kind, resource: strings.TrimSuffix(k.Plural+"."+k.Group, ".")}
	if len(k.Views) > 0 { // kubectl would choose a version, whose fields may differ
		o.resource = k.Plural + "." + k.Version + "." + k.Group
	}
	return o, true
}

// options select one of the plans for a run.
type options struct {
	// check is the name of a failed check, or "" for the first one.
	check string
	// inPlace keeps the namespaces of the finding. Otherwise the steps work in namespaces of their own.
	inPlace bool
	// wholePauses keeps the time between the events of the timeline. Otherwise a pause ends with the last change.
	wholePauses bool
}

// planOf returns the plan for a failed check of a run.
func planOf(r *run.Result, o options) (*ExportPlan, error) {
	switch {
	case r.Status != run.Judged:
		return nil, fmt.Errorf("expected a run with a verdict, found one that is %s", r.Status)
	case !r.Red():
		return nil, errors.New("expected a run that fails, found that it passes: export the finding from the code that still has the bug")
	case len(r.Scenario.Schedule)+len(r.Scenario.Informers) > 0:
		return nil, errors.New("the finding needs an injected fault, which neither kubectl nor envtest can cause")
	}
	isWanted := func(name string) bool { return o.check == "" || name == o.check }
	p := &planner{options: o, violation: &run.OracleFailure{}}
	if i := slices.IndexFunc(r.Violations, func(v run.OracleFailure) bool { return isWanted(v.Check) }); i >= 0 {
		p.violation = &r.Violations[i]
		return p.plan(r, p.expectValue, p.conclude)
	}
	if isWanted(check.NoPanic) && slices.Contains(r.Failed(), check.NoPanic) {
		return p.plan(r, p.untilPanic, p.expectNoPanic)
	}
	for _, c := range r.Checks {
		if p.loop = asLoop(r, c); !c.OK && isWanted(c.Name) && p.loop != nil {
			return p.plan(r, func(all []action) ([]action, error) { return all, nil }, p.expectNoLoop)
		}
	}
	return nil, whyNoObject(r)
}

// whyNoObject explains that the failed checks of a run are about neither an oracle, nor a panic, nor a loop.
func whyNoObject(r *run.Result) error {
	failed := r.Failed()
	if i := slices.IndexFunc(failed, func(name string) bool { return slices.Contains(check.Owed.Names(), name) }); i >= 0 {
		return fmt.Errorf("the check %s is about the operator's process and its requests, and an exported test sees only objects", failed[i])
	}
	return fmt.Errorf("expected a failed oracle, such as path-independent, found the check %s, which has no equivalent in kubectl or Gomega", failed[0])
}

// ScriptOf returns the script for a failed check of a run, or "" if there is none. It makes no further run. So it
// keeps the pauses of the scenario, and leaves out a run with fakes: only Rehearse can prove either needless.
func ScriptOf(r *run.Result, name string) string {
	p, err := planOf(r, options{check: name, wholePauses: true})
	if err != nil || len(fakesOf(r.Scenario.Given)) > 0 {
		return ""
	}
	script, _ := p.Script(OwnNamespaces) // vmreplay export tells the reason
	return script
}

// roundUp returns the first multiple of settle above d.
func roundUp(d time.Duration) time.Duration { return max(d, 0).Truncate(settle) + settle }
