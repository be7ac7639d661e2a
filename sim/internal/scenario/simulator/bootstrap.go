package simulator

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// BootstrapObjects returns the creations of the objects of a kind that every cluster has from the start, such as the
// namespace default. Nobody writes those objects, so a trace lacks them.
func BootstrapObjects(resources []apiserver.Resource, kind string) (all []engine.Change) {
	for _, o := range apiserver.New(apiserver.Options{Clock: startOfRun{}, Cluster: true, Resources: resources}).List(kind, "") {
		all = append(all, engine.Change{Type: engine.Added, Ref: o.Ref(), After: o})
	}
	return all
}

// startOfRun is a clock that stands where the agent starts every run. Servers with the same start share their bootstrap objects.
type startOfRun struct{}

func (startOfRun) Elapsed() time.Duration { return 0 }
func (startOfRun) Wall() time.Time        { return time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC) }
