package execute

import (
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func (d *debugDriver) pauseIfDue() {
	g := d.Debugger
	pause := g.Pause
	if pause != nil && d.pid != 0 && len(g.Calls) == g.Call.Before {
		g.Pause = nil
		pause(d.pid)
	}
}

// A debugDriver is the protocol.Engine of a case with a Debugger.
type debugDriver struct {
	*driver
	// pid is 0 until the binary has allowed a debugger to attach.
	pid int
}

// Discover implements protocol.Discoverer. With its first visit, the binary has allowed a debugger to attach.
func (d *debugDriver) Discover(a *protocol.Arrival) protocol.Action {
	if v, ok := protocol.VisitOf(a); ok {
		d.pid = d.cmd.Process.Pid // v.PID is that within the PID namespace
		d.Debugger.GoVersion = v.GoVersion
		d.pauseIfDue()
	}
	return protocol.Action{}
}

// Quiesced implements protocol.Engine. It gives each call an Origin of its own, by which CallOf knows its operation.
func (d *debugDriver) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	g := d.Debugger
	before, seen := len(g.Calls), map[string]int{}
	distinct := func(text string) string {
		own, call := new(*d.recorder.DecodeOrigin(text)), suite.OriginCall{Before: before}
		for i, f := range own.Stack {
			if i == 0 {
				call.Skip = seen[f.String()]
			}
			if !slices.Contains(own.Stack[:i], f) {
				seen[f.String()]++
			}
		}
		text += strconv.Itoa(len(g.Calls))
		d.recorder.DefineOrigin(text, own)
		g.Calls[own] = call
		return text
	}
	for i := range arrivals {
		if a := &arrivals[i]; a.Kind == protocol.Note && a.Source == wire.SourceCache {
			a.Text = distinct(a.Text)
		} else if text := a.Header[wire.HeaderOrigin]; text != "" {
			a.Header[wire.HeaderOrigin] = distinct(text)
		}
	}
	d.pauseIfDue()
	return d.driver.Quiesced(now, arrivals)
}

// lockstepEngine returns the driver as the run uses it.
func (d *driver) lockstepEngine() protocol.Engine {
	if d.Debugger == nil {
		return d
	}
	d.Debugger.Calls = map[*wire.Origin]suite.OriginCall{}
	return &debugDriver{driver: d}
}
