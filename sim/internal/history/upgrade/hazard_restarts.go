package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// maxNamedFields is how many changed fields of a pod template a hazard names.
const maxNamedFields = 3

// restarts returns a hazard for each workload whose running pods are deleted.
func (t *UpgradeTrial) restarts() (all []Hazard) {
	if !t.Converged {
		return nil
	}
	var workloads []engine.Ref
	pods := map[engine.Ref][]string{}
	for _, step := range t.steps() {
		for _, c := range step.Changes {
			pod := t.before.Content(c.Ref)
			if c.Ref.Kind != jsonobj.KindPod || c.After != nil || jsonobj.String(pod, "status", "phase") != "Running" ||
				jsonobj.Field(pod, "metadata", "deletionTimestamp") != nil {
				continue
			}
			owner := t.workloadOf(c.Ref)
			if pods[owner] == nil {
				workloads = append(workloads, owner)
			}
			if !slices.Contains(pods[owner], c.Ref.Name) {
				pods[owner] = append(pods[owner], c.Ref.Name)
			}
		}
	}
	for _, w := range workloads {
		if w.Kind != "Job" && slices.Contains(t.before.Created(), w) {
			all = append(all, t.restartOf(w, len(pods[w]))...)
		}
	}
	return all
}

// workloadOf returns the Deployment or other built-in workload of a pod, or else the pod.
func (t *UpgradeTrial) workloadOf(ref engine.Ref) engine.Ref {
	for range 2 { // a pod, and its ReplicaSet
		owner := jsonobj.OwnerOf(t.before.Content(ref))
		if !slices.Contains([]string{"ReplicaSet", "Deployment", "StatefulSet", "DaemonSet", "Job"}, owner.Kind) {
			break
		}
		ref.Kind, ref.Name = owner.Kind, owner.Name
	}
	return ref
}

// restartOf describes the restart of a workload's pods, unless every change of its template is waived.
func (t *UpgradeTrial) restartOf(workload engine.Ref, pods int) []Hazard {
	h := Hazard{
		Type: Restarts, Object: workload, Rank: consequence.Wasteful,
		Title:  fmt.Sprintf("The %s restarts the pods of %s %s", t.event(), workload.Kind, workload.Name),
		Effect: []string{fmt.Sprintf("it replaces %s, though the user changed nothing", render.Plural(pods, "running pod"))},
	}
	changed := func(waivers []oracle.Waiver) (fields []string) {
		for _, d := range oracle.Compare(t.before, t.after, waivers) {
			if d.Object == workload && strings.HasPrefix(d.Field, "spec.template") {
				fields = append(fields, d.Field)
			}
		}
		return fields
	}
	fields := changed(t.Waivers)
	switch {
	case len(fields) > 0:
		h.Field = oracle.Difference{Field: fields[0]}.Path()
		if len(fields) > maxNamedFields {
			fields = append(fields[:maxNamedFields], fmt.Sprintf("%d more", len(fields)-maxNamedFields))
		}
		h.Cause = []string{t.actor() + " changes " + strings.Join(fields, ", ")}
	case len(changed(nil)) > 0:
		return nil
	case jsonobj.String(t.before.Content(workload), "metadata", "uid") != jsonobj.String(t.after.Content(workload), "metadata", "uid"):
		h.Cause = []string{fmt.Sprintf("%s deletes the %s", t.actor(), workload.Kind)}
	default:
		h.Cause = []string{t.actor() + " deletes the pods, or changes a hash or a time in their template"}
	}
	steps := t.steps()
	if i := slices.IndexFunc(steps, func(s engine.Step) bool {
		return t.takesOver(s.Point.Process) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == workload })
	}); i >= 0 {
		h.Callers = callersOf(&steps[i])
	}
	return []Hazard{h}
}
