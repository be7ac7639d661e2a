package testbinary

import (
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// realTests knows which Go test has started each goroutine of a run on real envtest. It is safe for concurrent use.
type realTests struct {
	mu sync.Mutex
	// names holds the test of each value of TestOfGoroutine, from 1.
	names []string
}

// observe takes the new state of a test on that test's goroutine, and returns the state with its Runner.
func (r *realTests) observe(p wire.TestProgress) wire.TestProgress {
	if p.Kind != wire.GoTest {
		p.Runner = r.current()
		return p
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.names = append(r.names, p.Name)
	*testscope.TestOfGoroutine() = len(r.names)
	return p
}

// current returns "" for a goroutine from the set-up.
func (r *realTests) current() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number := *testscope.TestOfGoroutine(); number > 0 {
		return r.names[number-1]
	}
	return ""
}
