package action

// LosePods is the loss of all pods while no node takes new ones. It lasts until the end of the run.
type LosePods struct {
	Nodes []string
	Pods  []Pod
}

// maxLostPods is the number of pods, or of workloads with generated pod names, above which no history loses them all.
const maxLostPods = 24

// LossOfPods returns the loss of all pods of s, and whether a history can have that loss.
func LossOfPods(s *Subject) (_ LosePods, possible bool) {
	return LosePods{s.Nodes, s.Running}, len(s.Nodes) > 0 && len(s.Running) > 0 && len(s.Running) <= maxLostPods
}

func (l LosePods) perform(s *Script) {
	if !s.exists() {
		return
	}
	for _, node := range l.Nodes {
		s.emit("cordoned", event{"cordon": node})
	}
	for _, pod := range l.Pods {
		deletion := map[string]any{"apiVersion": "v1", "kind": "Pod", "name": pod.Key}
		if pod.Selector != "" {
			deletion = map[string]any{"apiVersion": "v1", "kind": "Pod", "selector": pod.Selector}
		}
		s.emit("pod-deleted", event{"delete": deletion})
	}
	s.say("pods-lost", "the pods are deleted while all nodes are cordoned, so that the new pods stay Pending")
}
