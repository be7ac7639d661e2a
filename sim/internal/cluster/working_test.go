package cluster_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
)

// TestDefaultNodes checks what the API server stores for the default nodes that Working returns.
func TestDefaultNodes(t *testing.T) {
	s := clustertest.New(t, nil)
	_, objects := cluster.Working()
	for _, o := range objects {
		if _, err := s.API.Load(o); err != nil {
			t.Fatal(err)
		}
	}
	machines := map[string]bool{}
	for _, o := range s.API.List("Node", "") {
		n := apiserver.As[corev1.Node](o)
		info := n.Status.NodeInfo
		machines[info.MachineID] = true
		if info.KubeletVersion != apiserver.Version || info.Architecture != "amd64" || n.Labels[corev1.LabelArchStable] != "amd64" {
			t.Errorf("%s: want a kubelet %s on amd64, found %+v with the labels %v", n.Name, apiserver.Version, info, n.Labels)
		}
		if len(n.Status.Conditions) != 4 || n.Status.Conditions[0].Type != corev1.NodeReady || n.Status.DaemonEndpoints.KubeletEndpoint.Port != 10250 {
			t.Errorf("%s: want Ready, three pressure conditions and the kubelet's port, found %+v", n.Name, n.Status)
		}
	}
	if len(machines) != 3 {
		t.Errorf("want three machine IDs, found %v", machines)
	}
}
