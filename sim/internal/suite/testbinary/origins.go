package testbinary

import (
	"encoding/json"
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// origins finds the wire.Origin of the calling goroutine.
type origins struct {
	actors stacks.ActorCache
	loops  *queues.LoopWatch
	scopes *testscope.TestScopes
	known  map[originKey]string
}

type originKey struct {
	stack        uint64 // from WholeStackKey
	actor, queue string
	test, item   string
	reconciles   bool
}

// maxOriginDepth is how many of the innermost frames an origin describes.
const maxOriginDepth = 96

// current returns the origin as JSON.
func (all *origins) current() string {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	key := originKey{stack: stacks.WholeStackKey(), actor: all.actors.Current(), test: all.scopes.GoTest()}
	if queue, item, isWorker := all.loops.ReconciledKey(); isWorker {
		key.queue, key.reconciles = queue, true
		if all.scopes.MayOverlap && all.scopes.HasParallel { // each key costs an entry of the cache
			key.item = queues.KeyText(item)
		}
	}
	if known, ok := all.known[key]; ok {
		return known
	}
	stack := stacks.CachedCallers()[1:]
	handlesEvent := slices.ContainsFunc(stack, runsEventHandler)
	stack = stack[:min(len(stack), maxOriginDepth)]
	text, _ := json.Marshal(wire.Origin{ // plain values always encode
		Actor: key.actor, Queue: key.queue, Reconciles: key.reconciles, Stack: stacks.OwnFrames(stack),
		Test: key.test, Key: key.item,
		SetUp: slices.ContainsFunc(stack, inEnvtest), HandlesEvent: handlesEvent,
	})
	all.known[key] = string(text)
	return string(text)
}

func inEnvtest(f runtime.Frame) bool {
	return strings.HasPrefix(f.Function, "sigs.k8s.io/controller-runtime/pkg/envtest.")
}

func runsEventHandler(f runtime.Frame) bool {
	return strings.HasPrefix(f.Function, "k8s.io/client-go/tools/cache.(*processorListener).run")
}
