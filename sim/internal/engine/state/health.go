package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A Trouble is a sign that an object does not work.
type Trouble struct {
	object *Object
	what   string // for a pod, its state; otherwise the condition or field that shows the trouble
	// Definite is true for an error, and false for what is also seen while work is in progress.
	Definite bool
}

// key identifies the trouble across runs.
func (t Trouble) key() string {
	if t.object.Ref.Kind == "Pod" {
		return numberedRole(t.object).String()
	}
	return RoleOf(t.object).String() + " " + t.what
}

// OfPods reports whether the trouble is that of a pod, or of a workload that lacks pods.
func (t Trouble) OfPods() bool { return !t.object.Custom }

// Healthy reports whether no pod is pending or failing, and no custom resource reports an error or
// that it is not ready.
func (s Snapshot) Healthy() bool { return len(s.troubles()) == 0 }

// PodsHealthy reports whether no pod is pending or failing, and no workload lacks pods.
func (s Snapshot) PodsHealthy() bool { return !slices.ContainsFunc(s.troubles(), Trouble.OfPods) }

// Failing reports whether a pod cannot be scheduled or started, or a custom resource reports an
// error. Unlike Healthy, it disregards what is merely not ready yet.
func (s Snapshot) Failing() bool {
	return slices.ContainsFunc(s.troubles(), func(t Trouble) bool { return t.Definite })
}

// WorseThan reports whether a pod or a custom resource has a trouble that it does not have in other.
func (s Snapshot) WorseThan(other Snapshot) bool { return len(s.NewTroubles(other)) > 0 }

func (s Snapshot) troubles() (all []Trouble) {
	for _, o := range s.Sorted() {
		switch {
		case o.Terminating():
		case o.Ref.Kind == "Pod":
			if what, definite := podTrouble(o.Content()); what != "" && (o.Creator() != ByUser || len(o.Owners()) > 0) {
				all = append(all, Trouble{o, what, definite})
			}
		case o.Custom && o.Creator() != ByCluster:
			all = append(all, statusTroubles(o)...)
		case o.Creator() == ByOperator && lacksPods(o):
			all = append(all, Trouble{o, "status.replicas", false})
		}
	}
	return all
}

// NewTroubles returns the troubles of s that other lacks.
func (s Snapshot) NewTroubles(other Snapshot) []Trouble {
	known := map[string]bool{}
	for _, t := range other.troubles() {
		known[t.key()] = known[t.key()] || t.Definite || t.OfPods()
	}
	return slices.DeleteFunc(s.troubles(), func(t Trouble) bool {
		asBad, has := known[t.key()]
		return has && (asBad || !t.Definite)
	})
}

// podTrouble describes why a pod that has not finished is not ready, or returns "".
func podTrouble(pod map[string]any) (what string, definite bool) {
	phase := jsonobj.String(pod, "status", "phase")
	if phase == "Succeeded" || phase == "Failed" || conditionStatus(pod, "Ready") == "True" {
		return "", false
	}
	if conditionStatus(pod, "PodScheduled") == "False" {
		return "Pending and unschedulable", true
	}
	for _, c := range slices.Concat(jsonobj.Items(pod, "status", "initContainerStatuses"), jsonobj.Items(pod, "status", "containerStatuses")) {
		if reason := jsonobj.String(c, "state", "waiting", "reason"); reason == "ErrImagePull" || reason == "ImagePullBackOff" {
			return "unable to pull its image", true
		} else if MeaningOf(reason) == Failed {
			return "in " + reason, true
		}
	}
	if phase == "Running" {
		return "not ready", false
	}
	return cmp.Or(phase, "Pending"), false
}

// lacksPods reports whether the controller of a workload has seen it and has not created its pods.
func lacksPods(o *Object) bool {
	seen := jsonobj.Field(o.Content(), "status", "observedGeneration") != nil
	return IsWorkload(o) && seen && numberAt(o.Content(), "status", "replicas") == 0 && numberAt(o.Content(), "spec", "replicas") > 0
}

// IsWorkload reports whether an object has a pod template.
func IsWorkload(o *Object) bool { return jsonobj.Map(o.Content(), "spec", "template") != nil }

func statusTroubles(o *Object) (all []Trouble) {
	for _, c := range jsonobj.Items(o.Content(), "status", "conditions") {
		name, status := jsonobj.String(c, "type"), jsonobj.String(c, "status")
		failed := status == "False" && MeaningOf(jsonobj.String(c, "reason")) == Failed
		if isBadCondition(name) {
			failed = status == "True"
		}
		if failed || slices.Contains(mainConditions, name) && status != "True" {
			all = append(all, Trouble{o, name, failed})
		}
	}
	status := jsonobj.Map(o.Content(), "status")
	for _, name := range slices.Sorted(maps.Keys(status)) {
		if !isPhaseField(name) {
			continue
		}
		if meaning := MeaningOf(jsonobj.String(status, name)); meaning == Failed || meaning == Waiting {
			all = append(all, Trouble{o, name, meaning == Failed})
		}
	}
	return all
}

// SaysReady reports whether the user has custom resources, and all that the operator wrote to say that they are ready
// or at rest.
func (s Snapshot) SaysReady() bool {
	ready := false
	for _, o := range s.Specs() {
		says := ReadinessOf(o.Content()).Ready || hasPhase(o, isResting)
		if !says && o.touched != Never {
			return false
		}
		ready = ready || says
	}
	return ready
}

// IsFinished reports whether an object stands for work that has ended, such as a completed Job.
func IsFinished(o *Object) bool {
	content := o.Content()
	switch {
	case o.Ref.Kind == "Pod":
		phase := jsonobj.String(content, "status", "phase")
		return phase == "Succeeded" || phase == "Failed"
	case o.Ref.Kind == "Job":
		return conditionStatus(content, "Complete") == "True" || conditionStatus(content, "Failed") == "True"
	case !o.Custom:
		return false
	}
	for _, name := range []string{"Complete", "Completed", "Succeeded", "Finished"} {
		if conditionStatus(content, name) == "True" {
			return true
		}
	}
	return hasPhase(o, isFinal)
}

// HasFailed reports whether a custom resource has failed for good.
func HasFailed(o *Object) bool {
	return conditionStatus(o.Content(), "Failed") == "True" || hasPhase(o, func(phase string) bool { return phase == "Failed" })
}

func hasPhase(o *Object, is func(string) bool) bool {
	for name, value := range jsonobj.Map(o.Content(), "status") {
		if text, _ := value.(string); isPhaseField(name) && is(text) {
			return true
		}
	}
	return false
}
