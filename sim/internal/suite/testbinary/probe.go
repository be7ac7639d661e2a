package testbinary

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onTestReturn testing.vmreplayReturn
var onTestReturn func()

// A probeStops holds a test at the places at which a probe may begin, and carries out the host's orders there.
type probeStops struct {
	host *host
	// keys holds a function for each key that a queue has handed out, which enqueues that key.
	keys    []func()
	isKnown map[[2]any]bool
}

func installProbeStops(h *host) *probeStops {
	p := &probeStops{host: h, isKnown: map[[2]any]bool{}}
	onSpecBodyEnd = func() { p.stop(wire.ProbeStop{AtEnd: true}) }
	onTestReturn = onSpecBodyEnd
	return p
}

func (p *probeStops) remember(queue, key any, enqueue func()) {
	id := [2]any{queue, key}
	if !p.isKnown[id] {
		p.isKnown[id] = true
		p.keys = append(p.keys, enqueue)
	}
}

// beforeRequest stops at a write from a test's own goroutine. Any other goroutine would not hold the test. p may be nil.
func (p *probeStops) beforeRequest(r *http.Request, actor string) {
	isWriteOfTest := actor == wire.ActorTest && r.Method != http.MethodGet
	if p != nil && isWriteOfTest && slices.ContainsFunc(stacks.Callers(), stacks.RunsTest) {
		p.stop(wire.ProbeStop{})
	}
}

// beforeFailure stops at a failed assertion on a test's own goroutine. p may be nil.
func (p *probeStops) beforeFailure() {
	if p != nil && slices.ContainsFunc(stacks.Callers(), stacks.RunsTest) {
		p.stop(wire.ProbeStop{AtEnd: true, Fails: true})
	}
}

func (p *probeStops) stop(stop wire.ProbeStop) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	test := p.host.scopes.Current()
	if patched.Goroutine() == 0 || test == nil {
		return
	}
	stop.Test = test.Name
	for {
		order := p.ask(stop)
		if order == (wire.ProbeOrder{}) {
			return
		}
		if order.Enqueue {
			for _, enqueue := range p.keys {
				go patched.AsSuite(enqueue) // the queue of a stopped controller may block
			}
		}
		p.host.hangs.restart()
		p.host.workload.isInProbe = true
		time.Sleep(order.Sleep)
		p.host.workload.isInProbe = false
		stop.Continues = true
	}
}

// ask returns the zero order if the run has ended.
func (p *probeStops) ask(stop wire.ProbeStop) (order wire.ProbeOrder) {
	text, _ := json.Marshal(wire.GuestEvent{Stop: &stop}) // plain values always encode
	answer, err := p.host.Call(context.Background(), wire.Process, "", string(text))
	if err == nil {
		_ = json.Unmarshal(answer, &order) // a run that only cleans up gets an empty answer
	}
	return order
}
