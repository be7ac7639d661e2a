package action

import "time"

// FailPod is the exit of a pod's containers with an error. The pod crashes and restarts, or fails if it
// is never restarted.
type FailPod struct{ Pod Pod }

var _ = register(func(s *Subject) (all []Proposal) {
	for _, pod := range s.Pods {
		h := Sequence(FailPod{pod})
		if pod.Finished { // it runs only briefly
			h.Steps[0].After = (pod.Started - s.Created + 100*time.Millisecond).Round(time.Millisecond)
		}
		all = append(all, Proposal{History: h, Priority: Environment})
	}
	return all
})

func (f FailPod) perform(s *Script) {
	if s.exists() {
		s.emit("pod-failed", event{"failPod": f.Pod.choice()})
		s.say("fail-pod", "the containers of %s exit with an error", f.Pod.describe("a pod"))
	}
}
