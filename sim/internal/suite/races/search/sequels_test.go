package search

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// dropsErrorOfUndo retries a failed create only if the delete that undoes its first step succeeds.
func dropsErrorOfUndo(p *play) {
	write, reply := p.request(wire.ActorController, "create", "Secret", "createSecret", p.order())
	if write.Status != http.StatusOK {
		undo, undone := p.request(wire.ActorController, "delete", "Service", "tryService", reply)
		if undo.Status == http.StatusOK || p.plan.ResyncAt > undone {
			write, _ = p.ensure("Secret", max(undone, p.plan.ResyncAt))
		}
	}
	p.expect(write, 5*time.Second)
}

func TestASequelFindsABugBehindAnErrorWithAnyJobs(t *testing.T) {
	const maxRuns = 20 * sequelInterval
	var firstRounds []int
	for _, jobs := range []int{1, 4} {
		m := newModel(t, modelSpec{"undoes", dropsErrorOfUndo})
		ctx, cancel := context.WithCancel(t.Context())
		var runs atomic.Int64
		reports, _ := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{
			Jobs:  jobs,
			Found: func(*suite.BuiltSuite, *races.Race) { cancel() },
			Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
				if runs.Add(1) > maxRuns {
					cancel()
				}
				return m.run(ctx, c)
			},
		})
		cancel()
		if len(reports[0].Races) != 1 {
			t.Fatalf("%d jobs: want one race, got %+v", jobs, reports[0])
		}
		race := reports[0].Races[0]
		racestest.ExpectEqual(t, "faults", len(race.Schedule.Faults()), 2)
		firstRounds = append(firstRounds, race.First)
	}
	racestest.ExpectEqual(t, "the first failing round with four jobs", firstRounds[1], firstRounds[0])
}
