package kubevirt_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// BenchmarkMigration measures one successful migration within a virtual minute, with all fake
// components and a scripted network controller.
func BenchmarkMigration(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		w := newWorld(b, nil)
		w.startKubeOVN()
		w.create(time.Second, migration)
		w.Engine.Advance(time.Minute)
		if w.phase() != facts.PhaseSucceeded {
			b.Fatalf("want Succeeded, found %q", w.phase())
		}
	}
}

// BenchmarkDeadlock measures one migration whose network is never set up, until it fails after 900
// virtual seconds.
func BenchmarkDeadlock(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		w := newWorld(b, nil)
		w.create(time.Second, migration)
		w.Engine.Advance(16 * time.Minute)
		if w.phase() != facts.PhaseFailed {
			b.Fatalf("want Failed, found %q", w.phase())
		}
	}
}

// BenchmarkVMStart measures one KubeVirt VM from its creation until it runs.
func BenchmarkVMStart(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		w := newVMWorld(b, nil)
		w.create(time.Second, virtualMachine("Always", ""))
		w.Engine.Advance(time.Minute)
		if got := field(w.Object(facts.KindVM, "default/vm"), "status", "printableStatus"); got != "Running" {
			b.Fatalf("want Running, found %q", got)
		}
	}
}

// BenchmarkSettledVM measures one virtual day of an idle, running VM.
func BenchmarkSettledVM(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		w := newVMWorld(b, nil)
		w.create(time.Second, virtualMachine("Always", ""))
		w.Engine.Advance(24 * time.Hour)
	}
}
