package workload

import "github.com/vmreplay/vmreplay/sim/internal/oracle"

// Outage is the loss of all pods while no node takes new ones. It lasts until the end of the run.
type Outage struct {
	Nodes []string
	Pods  []Pod
}

// maxOutagePods is the number of pods, or of workloads with generated pod names, above which there is no outage.
const maxOutagePods = 24

var _ = register(func(s *Subject) []Proposal {
	if len(s.Nodes) == 0 || len(s.Running) == 0 || len(s.Running) > maxOutagePods {
		return nil
	}
	return []Proposal{{History: Sequence(Outage{s.Nodes, s.Running}).JudgedBy(oracle.StatusIsTrue), Priority: Contracts}}
})

func (o Outage) perform(s *Script) {
	if !s.exists() {
		return
	}
	for _, node := range o.Nodes {
		s.emit("cordoned", event{"cordon": node})
	}
	for _, pod := range o.Pods {
		deletion := map[string]any{"apiVersion": "v1", "kind": "Pod", "name": pod.Key}
		if pod.Selector != "" {
			deletion = map[string]any{"apiVersion": "v1", "kind": "Pod", "selector": pod.Selector}
		}
		s.emit("pod-deleted", event{"delete": deletion})
	}
	s.say("outage", "the pods are deleted while all nodes are cordoned, so that the new pods stay Pending")
}
