package setup

import (
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A StatefulSet shows only its first waiting pod, and most have three, so nodes are added at least in pairs.
const minAddedNodes, maxAddedNodes = 2, 8

// nodes returns the need for more nodes, if pods that must keep apart, or are large, cannot be scheduled. The nodes
// stay if more pods are scheduled, even if the sample then waits for something else.
func (p *proposer) nodes(t *trial) []need {
	crowding := diagnose.CrowdingOf(t.trace)
	if crowding.Waiting == 0 {
		return nil
	}
	return []need{{Key: fmt.Sprint("nodes for pod ", crowding.Placed+1), Candidates: func() []candidate {
		next := t.setup
		for range min(max(crowding.Waiting, minAddedNodes), maxAddedNodes) {
			if !p.addNode(&next.sample, t, crowding) {
				return nil
			}
		}
		placesMore := func(a *Attempt) bool {
			return a.Stage == guess.Admitted && diagnose.CrowdingOf(a.trace).Placed > crowding.Placed
		}
		return []candidate{{What: "more nodes", Setup: next, Usable: placesMore, Sufficient: true}}
	}}}
}

// addNode gives a sample a node that is alone in each of its topology domains, and reports whether it could.
func (p *proposer) addNode(sample *discover.Sample, t *trial, crowding diagnose.Crowding) bool {
	wanted := labels.Set{}
	for _, key := range crowding.TopologyKeys {
		wanted[key] = fmt.Sprint("domain-", len(sample.Foreign)+1)
	}
	maps.Copy(wanted, crowding.NodeSelector)
	delete(wanted, corev1.LabelHostname) // every node has its own
	kind, _ := p.subject.Operator.KindCalled("Node")
	supplies, err := p.subject.Operator.Supplies(sample, discover.Want{Kind: kind, Selector: wanted.String()})
	if err != nil || len(supplies) == 0 {
		return false
	}
	node := supplies[0]
	problem := " must not share a node"
	if len(crowding.TopologyKeys) == 0 {
		problem = " do not fit on one node"
	}
	node.Object.Guess = &objects.Accompaniment{Text: "Node " + node.Object.GetName(), Why: "because the pods of the " + sample.GetKind() + problem}
	return sample.Add(node, diagnose.Exists(t.trace))
}
