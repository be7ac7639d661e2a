package suite

import (
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// The test binary calls OriginFunction of OriginPackage once for each request and each read from a cache, on the sender's
// goroutine. A debugger finds an operation with a breakpoint there.
const (
	OriginPackage  = "vmreplay/guest"
	OriginFunction = OriginPackage + ".(*origins).current"
)

// A Debugger prepares the run of a FaultPlan for Delve. It serves one run.
type Debugger struct {
	// Pause, if set, is called once, shortly before the binary makes Call. The run stands still until it returns.
	// With the zero Call, the pause precedes all of the suite's code.
	Pause func(pid int)
	Call  OriginCall

	// GoVersion is that of the binary, once the run has ended.
	GoVersion string

	calls map[*wire.Origin]OriginCall
	pid   int
}

// An OriginCall identifies one call of OriginFunction in all equal runs.
type OriginCall struct {
	// before counts the calls up to the pause.
	before int
	// Skip counts the calls between the pause and this one whose stacks have its innermost line.
	Skip int
}

// CallOf returns the call of an operation of the run. The operation must have a stack.
func (d *Debugger) CallOf(o *Operation) OriginCall { return d.calls[o.Origin] }

func (d *Debugger) pauseIfDue() {
	if pause := d.Pause; pause != nil && d.pid != 0 && len(d.calls) == d.Call.before {
		d.Pause = nil
		pause(d.pid)
	}
}

// A debugDriver is the lockstep.Engine of a case with a Debugger.
type debugDriver struct{ *driver }

// Discover implements lockstep.Discoverer. With its first visit, the binary has allowed a debugger to attach.
func (d debugDriver) Discover(a *lockstep.Arrival) lockstep.Action {
	if v, ok := lockstep.VisitOf(a); ok {
		d.Debugger.pid, d.Debugger.GoVersion = v.PID, v.GoVersion
		d.Debugger.pauseIfDue()
	}
	return lockstep.Action{}
}

// Quiesced implements lockstep.Engine. It gives each call an Origin of its own, by which CallOf knows its operation.
func (d debugDriver) Quiesced(now time.Duration, arrivals []lockstep.Arrival) lockstep.Turn {
	g := d.Debugger
	before, seen := len(g.calls), map[string]int{}
	distinct := func(text string) string {
		own, call := new(*d.recorder.decodeOrigin(text)), OriginCall{before: before}
		for i, f := range own.Stack {
			if i == 0 {
				call.Skip = seen[f.String()]
			}
			if !slices.Contains(own.Stack[:i], f) {
				seen[f.String()]++
			}
		}
		text += strconv.Itoa(len(g.calls))
		d.recorder.origins[text], g.calls[own] = own, call
		return text
	}
	for i := range arrivals {
		if a := &arrivals[i]; a.Kind == lockstep.Note && a.Source == wire.SourceCache {
			a.Text = distinct(a.Text)
		} else if text := a.Header[wire.HeaderOrigin]; text != "" {
			a.Header[wire.HeaderOrigin] = distinct(text)
		}
	}
	g.pauseIfDue()
	return d.driver.Quiesced(now, arrivals)
}

// lockstepEngine returns the driver as the run uses it.
func (d *driver) lockstepEngine() lockstep.Engine {
	if d.Debugger == nil {
		return d
	}
	d.Debugger.calls = map[*wire.Origin]OriginCall{}
	return debugDriver{d}
}
