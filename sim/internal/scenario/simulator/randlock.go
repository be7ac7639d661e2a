package simulator

import (
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// globalRandLock isolates the runs that use math/rand's global source, which the whole process
// shares. Leader election uses it to jitter every wait, and an informer before it relists. Such
// runs take the write lock, and all others may run concurrently.
var globalRandLock sync.RWMutex

// lockGlobalRand blocks until the run may start, and returns the function to call when it ends.
func (s *compiled) lockGlobalRand(schedule []engine.Fault) (end func()) {
	if (len(s.Replicas()) > 0 || slices.ContainsFunc(schedule, causesRelist)) && (!s.CanOverlap() || kubeControllers(schedule) == nil) {
		globalRandLock.Lock()
		return globalRandLock.Unlock
	}
	globalRandLock.RLock()
	return globalRandLock.RUnlock
}

// causesRelist reports whether a fault makes an informer's list or watch fail, so that it starts
// over.
func causesRelist(f engine.Fault) bool {
	asks := f.Verb() == "list" || f.Verb() == "watch"
	_, outage := f.Effect.(fault.Outage)
	return f.Effect == fault.Gone || outage || f.Effect != nil && asks
}

// SharesJitter implements run.Compiled.
func (*compiled) SharesJitter() bool { return jitterRand == nil }

// kubeControllers returns the value of bubble.Options.KubeControllers. It is nil if a fault may break
// their connections, because client-go then draws further numbers from the global source.
func kubeControllers(schedule []engine.Fault) []string {
	all := kubeControllerNames()
	disturbs := func(f engine.Fault) bool {
		_, outage := f.Effect.(fault.Outage)
		return outage || f.Effect != nil && slices.Contains(all, f.Process())
	}
	if jitterRand == nil || slices.ContainsFunc(schedule, disturbs) {
		return nil
	}
	return all
}

var kubeControllerNames = sync.OnceValue(func() (names []string) {
	for _, d := range cluster.Fakes() {
		if d.Run != nil {
			names = append(names, d.Process)
		}
	}
	return names
})
