package doubt

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Observation is how much longer than the creation a run must last to show a steady state. An operator that polls every
// two minutes may need two polls for one turn of a cycle, and the second half of the run must hold two turns.
const Observation = 15 * time.Minute

// earliestUnrest is the time before which an operator may still be starting its pods one by one. It matters only if the
// limit of steps ends the longer run early.
const earliestUnrest = 3 * time.Minute

// startUp is how long after the user's last action an operator that does not poll may be busy.
const startUp = 30 * time.Second

// MayBeUnsteady reports whether only a longer run can tell that a creation comes to a steady state: the operator
// still sends requests after its start-up, or acts on guessed answers.
func (ref *Reference) MayBeUnsteady(creation *run.Result) bool {
	r := ref.setting.run(creation)
	if ref.Stalled != "" || len(r.Trace.Steps) == 0 {
		return false
	}
	settled := r.Trace.Steps[r.lastAction()].At + startUp
	return len(r.calls()) > 0 || slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool {
		isRequest := step.Point.Verb != engine.VerbDeliver && step.Point.Verb != "watch"
		return step.At > settled && r.byOperator(&step) && isRequest && !state.IsHeartbeat(engine.Ref{Kind: step.Point.Kind}, nil)
	})
}

// Observe records whether the creation comes to a steady state. longer is the creation, continued for Observation.
func (ref *Reference) Observe(longer *run.Result) {
	r := ref.setting.run(longer)
	restless := r.restlessObjects()
	for _, o := range restless {
		if !slices.Contains(ref.Restless, o.Kind) {
			ref.Restless = append(ref.Restless, o.Kind)
		}
	}
	if len(restless) == 0 || ref.Obstacle != nil {
		return
	}
	object := "the " + restless[0].String()
	ref.Obstacle = &Obstacle{
		Doubt:   Doubt{Needs: "a sample that comes to a steady state", Remedy: "find out why the operator keeps changing " + object + " without any fault"},
		Problem: "the operator keeps changing " + object,
		isOwn:   true,
	}
	if calls := r.calls(); len(calls) > 0 {
		ref.Obstacle.Remedy, ref.Obstacle.isOwn = calls[0].obstacle().Remedy, false
		ref.Obstacle.LacksInput = true
	} else if cluster := r.unschedulable(); cluster != nil {
		ref.Obstacle = cluster
	}
}

// restlessObjects returns the objects that the operator deletes, or whose spec the operator changes, more than once in
// the second half of the run. A status that records each poll is no unrest, and nor is the removal of finished work.
func (r *sampleRun) restlessObjects() (all []engine.Ref) {
	changed, from := map[engine.Ref]bool{}, max(r.Trace.End/2, earliestUnrest)
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		if step.At < from || !r.byOperator(step) {
			continue
		}
		for _, c := range step.Changes {
			if c.Before == nil || state.IsHeartbeat(c.Ref, c.Before.Content()) || isFinishedWork(c) {
				continue
			}
			if step.Point.Verb != "delete" && (c.After == nil || jsonobj.Equal(c.Before.Content()["spec"], c.After.Content()["spec"])) {
				continue
			}
			place := placeOf(c.Ref, c.Before.Content())
			if changed[place] {
				all = append(all, c.Ref)
			}
			changed[place] = true
		}
	}
	return all
}

func isFinishedWork(c engine.Change) bool {
	phase := jsonobj.String(c.Before.Content(), "status", "phase")
	return c.Ref.Kind == "Job" || c.Ref.Kind == "Pod" && (phase == "Succeeded" || phase == "Failed")
}

// placeOf returns a reference that a pod shares with its replacement, even if their names are random.
func placeOf(ref engine.Ref, content map[string]any) engine.Ref {
	if ref.Kind == "Pod" && jsonobj.OwnerOf(content).Kind != "StatefulSet" {
		ref.Name = cmp.Or(jsonobj.String(content, "metadata", "generateName"), ref.Name)
	}
	return ref
}

// unschedulable returns an obstacle if neither some pod nor any of its replacements is ever scheduled, or nil. The nodes
// and storage classes of the simulated cluster are a guess too.
func (r *sampleRun) unschedulable() *Obstacle {
	var refused []engine.Ref
	places, scheduled := map[engine.Ref]engine.Ref{}, map[engine.Ref]bool{}
	for i := range r.Trace.Steps {
		for _, c := range r.Trace.Steps[i].Changes {
			if c.Ref.Kind != "Pod" || c.After == nil {
				continue
			}
			pod := c.After.Content()
			places[c.Ref] = placeOf(c.Ref, pod)
			switch jsonobj.Condition(pod, "PodScheduled")["status"] {
			case "False":
				refused, scheduled[places[c.Ref]] = append(refused, c.Ref), false
			case "True":
				scheduled[places[c.Ref]] = true
			}
		}
	}
	i := slices.IndexFunc(refused, func(pod engine.Ref) bool { return !scheduled[places[pod]] })
	if i < 0 {
		return nil
	}
	return &Obstacle{
		Doubt: Doubt{
			Needs:  "a cluster that can schedule the " + refused[i].String(),
			Remedy: "add the StorageClass or the Node that the pod needs to the installation",

			LacksInput: true,
		},
		Problem: "the " + refused[i].String() + " cannot be scheduled",
	}
}
