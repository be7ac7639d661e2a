package world

import (
	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// BootstrapObjects returns the creations of the objects of a kind that every cluster has from the start, such as the
// namespace default. Nobody writes those objects, so a trace lacks them.
func BootstrapObjects(resources []apiserver.Resource, kind string) (all []engine.Change) {
	for _, o := range apiserver.New(apiserver.Options{Cluster: true, Resources: resources}).List(kind, "") {
		all = append(all, engine.Change{Type: engine.Added, Ref: o.Ref(), After: o})
	}
	return all
}
