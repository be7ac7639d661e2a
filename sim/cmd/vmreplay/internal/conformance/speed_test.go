//go:build conformance

package conformance

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
)

// BenchmarkSpeedRatio reports how many times faster each run in sampleRuns is in the simulation
// than on a real server that is already up. `make bench-conformance` runs it.
func BenchmarkSpeedRatio(b *testing.B) {
	server := newControlPlane(b)
	for _, name := range sampleRuns {
		b.Run(name, func(b *testing.B) {
			inTest(b, func(t *testing.T) {
				p := namedRun(t, name)
				simulated := p.simulatedTime(t)
				for b.Loop() {
					if _, err := p.live(t, server); err != nil {
						t.Fatal(err)
					}
				}
				b.ReportMetric(float64(simulated), "simulated-ns/op")
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(simulated), "times-faster")
			})
		})
	}
}

// simulatedTime returns the wall time of the fastest of several simulated runs, since other load
// can only add to it. The run of simulate has already warmed the caches.
func (p *scenarioRun) simulatedTime(t *testing.T) (fastest time.Duration) {
	for i := range 5 {
		start := time.Now()
		sim.Run(t, p.scenario, p.variant, sim.Options{Seed: 1})
		if took := time.Since(start); i == 0 || took < fastest {
			fastest = took
		}
	}
	return fastest
}

// inTest calls f with a *testing.T, which a synctest bubble requires.
func inTest(b *testing.B, f func(*testing.T)) {
	b.Helper()
	if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "bubble", F: f}}) {
		b.Fatal("the runs failed")
	}
}
