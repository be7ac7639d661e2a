package action

// EvictPod is the eviction of a pod, or of all pods of a workload whose pods have generated names.
type EvictPod struct{ Pod Pod }

var _ = register(func(s *Subject) (all []Proposal) {
	for _, pod := range s.Pods {
		if !pod.Finished {
			all = append(all, Proposal{History: Sequence(EvictPod{pod}), Priority: Environment, Racy: pod.Direct})
		}
	}
	return all
})

func (e EvictPod) perform(s *Script) {
	if s.exists() {
		s.emit("evicted", event{"evict": e.Pod.choice()})
		s.say("evict", "another client evicts %s", e.Pod.describe("the pods"))
	}
}
