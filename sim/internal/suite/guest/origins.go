package guest

import (
	"encoding/json"
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// origins finds the wire.Origin of the calling goroutine.
type origins struct {
	actors actors
	loops  *loops
	scopes *scopes
	known  map[originKey]string
}

type originKey struct {
	stack        uint64 // from wholeStackKey
	actor, queue string
	test, item   string
	reconciles   bool
}

// maxOriginDepth is how many of the innermost frames an origin describes.
const maxOriginDepth = 96

// current returns the origin as JSON.
func (all *origins) current() string {
	enterSimulator()
	defer leaveSimulator()
	key := originKey{stack: wholeStackKey(), actor: all.actors.current(), test: all.scopes.goTest()}
	if s := all.loops.working[goroutine()]; s != nil {
		key.queue, key.reconciles = s.queue, true
		if all.scopes.mayOverlap && all.scopes.hasParallel { // each key costs an entry of the cache
			key.item = keyText(s.key)
		}
	}
	if known, ok := all.known[key]; ok {
		return known
	}
	stack := cachedCallers()[1:]
	handlesEvent := slices.ContainsFunc(stack, runsEventHandler)
	stack = stack[:min(len(stack), maxOriginDepth)]
	text, _ := json.Marshal(wire.Origin{ // plain values always encode
		Actor: key.actor, Queue: key.queue, Reconciles: key.reconciles, Stack: ownFrames(stack),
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

func ownFrames(stack []runtime.Frame) (own []wire.StackLine) {
	for _, f := range stack {
		if isOwn(f) {
			own = append(own, lineOfFrame(f))
		}
	}
	return own
}
