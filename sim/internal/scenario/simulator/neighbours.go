package simulator

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/statusfakes"
)

// addNeighbours adds the fake that plays the scenario's neighbours.
func (s *compiled) addNeighbours() error {
	var all []statusfakes.Neighbour
	for _, n := range s.Given.Neighbours {
		group := schema.FromAPIVersionAndKind(n.APIVersion, n.Kind).Group
		i := slices.IndexFunc(s.sim.resources, func(r apiserver.Resource) bool {
			return r.Kind == n.Kind && (n.APIVersion == "" || r.Group == group)
		})
		if i < 0 {
			return fmt.Errorf("%s: neighbours: expected a kind that the cluster has, found %q: correct it, or add its CRD under given.crds", n.Pos, n.Kind)
		}
		all = append(all, statusfakes.Neighbour{Kind: &s.sim.resources[i], Status: n.Status, Finalizer: n.RemovesFinalizer})
	}
	if len(all) > 0 {
		s.fakes = append(slices.Clone(s.fakes), statusfakes.Fake(all))
		s.activeFakes = append(slices.Clone(s.activeFakes), statusfakes.Name)
	}
	return nil
}
