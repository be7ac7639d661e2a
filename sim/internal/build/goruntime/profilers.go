package goruntime

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var profilers = &patch.Patch{
	Name:       "profilers",
	Purpose:    "records CPU profiles and execution traces outside the bubble",
	Necessity:  patch.AddsCapability,
	Capability: capability.Profilers,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/pprof/pprof.go", "StartCPUProfile").Rename("stockStartCPUProfile"),
		patch.Func("runtime/pprof/pprof.go", "StopCPUProfile").Rename("stockStopCPUProfile"),
		patch.Func("runtime/trace/trace.go", "Start").Rename("stockStart"),
		patch.Func("runtime/trace/trace.go", "Stop").Rename("stockStop"),
		patch.Func("runtime/trace/flightrecorder.go", "FlightRecorder.Start").Rename("stockStart"),
		patch.Func("runtime/trace/flightrecorder.go", "FlightRecorder.Stop").Rename("stockStop"),
		patch.Func("runtime/trace/flightrecorder.go", "FlightRecorder.WriteTo").Rename("stockWriteTo"),
	},
	Adds: added(
		"runtime/vmreplay_profilers.go",
		"runtime/pprof/vmreplay.go",
		"runtime/trace/vmreplay.go",
	),
}
