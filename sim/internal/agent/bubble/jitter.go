package bubble

import (
	"math/rand"
	"sync"
	"sync/atomic"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
)

// A jitterSource is one bubble's copy of math/rand's global source. It returns the numbers that
// the global source would return if the bubble had it to itself.
type jitterSource struct {
	// watches counts the watch requests since the last number was drawn. client-go has drawn the
	// timeout of each from the global source.
	watches atomic.Int64
	mu      sync.Mutex
	numbers *rand.Rand
}

func newJitterSource(seed uint64) *jitterSource {
	return &jitterSource{numbers: rand.New(rand.NewSource(int64(seed)))}
}

func (s *jitterSource) next() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range s.watches.Swap(0) {
		s.numbers.Float64()
	}
	return s.numbers.Float64()
}

// Jitter is math/rand's Float64, except that concurrent runs cannot affect its result in a bubble
// whose programs are all in Options.KubeControllers.
func Jitter() float64 {
	if r, ok := bubbles.Load(goroutine.CurrentBubble()); ok && r.(*run).jitter != nil {
		return r.(*run).jitter.next()
	}
	return rand.Float64()
}
