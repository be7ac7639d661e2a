package oracle

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A trouble is a sign that an object does not work.
type trouble struct {
	object *object
	what   string // for a pod, its state; otherwise the condition or field that shows the trouble
	// definite is true for an error, and false for what is also seen while work is in progress.
	definite bool
}

// key identifies the trouble across runs.
func (t trouble) key() string {
	if t.object.ref.Kind == "Pod" {
		return numberedRole(t.object).String()
	}
	return roleOf(t.object).String() + " " + t.what
}

// ofPods reports whether the trouble is that of a pod, or of a workload that lacks pods.
func (t trouble) ofPods() bool { return !t.object.custom }

// Healthy reports whether no pod is pending or failing, and no custom resource reports an error or
// that it is not ready.
func (s State) Healthy() bool { return len(s.troubles()) == 0 }

// PodsHealthy reports whether no pod is pending or failing, and no workload lacks pods.
func (s State) PodsHealthy() bool { return !slices.ContainsFunc(s.troubles(), trouble.ofPods) }

// Failing reports whether a pod cannot be scheduled or started, or a custom resource reports an
// error. Unlike Healthy, it disregards what is merely not ready yet.
func (s State) Failing() bool {
	return slices.ContainsFunc(s.troubles(), func(t trouble) bool { return t.definite })
}

// WorseThan reports whether a pod or a custom resource has a trouble that it does not have in other.
func (s State) WorseThan(other State) bool { return len(s.newTroubles(other)) > 0 }

func (s State) troubles() (all []trouble) {
	for _, o := range s.sorted() {
		switch {
		case o.terminating():
		case o.ref.Kind == "Pod":
			if what, definite := podTrouble(o.content()); what != "" && (o.creator() != byUser || len(o.owners()) > 0) {
				all = append(all, trouble{o, what, definite})
			}
		case o.custom && o.creator() != byCluster:
			all = append(all, statusTroubles(o)...)
		case o.creator() == byOperator && lacksPods(o):
			all = append(all, trouble{o, "status.replicas", false})
		}
	}
	return all
}

// newTroubles returns the troubles of s that other lacks.
func (s State) newTroubles(other State) []trouble {
	known := map[string]bool{}
	for _, t := range other.troubles() {
		known[t.key()] = known[t.key()] || t.definite || t.ofPods()
	}
	return slices.DeleteFunc(s.troubles(), func(t trouble) bool {
		asBad, has := known[t.key()]
		return has && (asBad || !t.definite)
	})
}

// podTrouble describes why a pod that has not finished is not ready, or returns "".
func podTrouble(pod map[string]any) (what string, definite bool) {
	phase := standin.String(pod, "status", "phase")
	if phase == "Succeeded" || phase == "Failed" || standin.Condition(pod, "Ready")["status"] == "True" {
		return "", false
	}
	if standin.Condition(pod, "PodScheduled")["status"] == "False" {
		return "Pending and unschedulable", true
	}
	for _, c := range slices.Concat(standin.Items(pod, "status", "initContainerStatuses"), standin.Items(pod, "status", "containerStatuses")) {
		if reason := standin.String(c, "state", "waiting", "reason"); reason == "ErrImagePull" || reason == "ImagePullBackOff" {
			return "unable to pull its image", true
		} else if failedWord.MatchString(reason) {
			return "in " + reason, true
		}
	}
	if phase == "Running" {
		return "not ready", false
	}
	return cmp.Or(phase, "Pending"), false
}

// lacksPods reports whether the controller of a workload has seen it and has not created its pods.
func lacksPods(o *object) bool {
	wanted, _ := standin.Int(o.content(), "spec", "replicas")
	has, _ := standin.Int(o.content(), "status", "replicas")
	_, seen := standin.Int(o.content(), "status", "observedGeneration")
	return isWorkload(o) && seen && has == 0 && wanted > 0
}

func isWorkload(o *object) bool { return standin.Map(o.content(), "spec", "template") != nil }

func statusTroubles(o *object) (all []trouble) {
	for _, c := range standin.Items(o.content(), "status", "conditions") {
		name, status := standin.String(c, "type"), standin.String(c, "status")
		failed := badCondition.MatchString(name) && status == "True" ||
			!badCondition.MatchString(name) && status == "False" && failedWord.MatchString(standin.String(c, "reason"))
		if failed || mainCondition.MatchString(name) && status != "True" {
			all = append(all, trouble{o, name, failed})
		}
	}
	status := standin.Map(o.content(), "status")
	for _, name := range slices.Sorted(maps.Keys(status)) {
		if text, _ := status[name].(string); phaseField.MatchString(name) && (failedWord.MatchString(text) || waitingWord.MatchString(text)) {
			all = append(all, trouble{o, name, failedWord.MatchString(text)})
		}
	}
	return all
}

// isFinished reports whether an object stands for work that has ended, such as a completed Job.
func isFinished(o *object) bool {
	content := o.content()
	switch {
	case o.ref.Kind == "Pod":
		phase := standin.String(content, "status", "phase")
		return phase == "Succeeded" || phase == "Failed"
	case o.ref.Kind == "Job":
		return standin.Condition(content, "Complete")["status"] == "True" || standin.Condition(content, "Failed")["status"] == "True"
	case !o.custom:
		return false
	}
	for _, name := range []string{"Complete", "Completed", "Succeeded", "Finished"} {
		if standin.Condition(content, name)["status"] == "True" {
			return true
		}
	}
	return hasPhase(o, finishedWord.MatchString)
}

// hasFailed reports whether a custom resource has failed for good.
func hasFailed(o *object) bool {
	return standin.Condition(o.content(), "Failed")["status"] == "True" || hasPhase(o, func(phase string) bool { return phase == "Failed" })
}

func hasPhase(o *object, is func(string) bool) bool {
	for name, value := range standin.Map(o.content(), "status") {
		if text, _ := value.(string); phaseField.MatchString(name) && is(text) {
			return true
		}
	}
	return false
}
