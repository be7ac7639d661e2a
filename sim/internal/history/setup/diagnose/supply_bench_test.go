package diagnose

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// BenchmarkLogOfAPoll reads the log of an operator that has polled every second for an hour.
func BenchmarkLogOfAPoll(b *testing.B) {
	line := engine.Note{Process: discover.ProgramName, Text: `Reconciling {"controller": "gear", "namespace": "default", "name": "sample", "requeueAfter": "1s"}`}
	run := &engine.Trace{Notes: slices.Repeat([]engine.Note{line}, 3600)}
	for b.Loop() {
		if notFound(discover.ProgramName, run)(engine.Ref{Kind: "Gear", Name: "sample"}) || UnknownFlag(run) != "" {
			b.Fatal("want no complaint in the log")
		}
	}
}
