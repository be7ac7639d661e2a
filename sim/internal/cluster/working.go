package cluster

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/volumes"
)

// Working describes a complete working cluster. It returns the names of its fakes and programs, and
// its default objects. A scenario's own objects of a kind replace the defaults of that kind.
func Working() (fakes []string, objects []map[string]any) {
	for i, letter := range []string{"a", "b", "c"} {
		zone := map[string]string{corev1.LabelTopologyZone: "zone-" + letter}
		objects = append(objects, kubenode.New("node-"+letter, kubenode.Address(i+1), kubenode.DefaultCapacity, zone))
	}
	objects = append(objects, volumes.DefaultClass())
	// Omit the workloads fake: this cluster has the real controllers, which create pods.
	return slices.DeleteFunc(Names(Fakes()), func(name string) bool { return name == workloadsFake.Name }), objects
}
