package runquery

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestAPauseMayOnlyMoveTheLimitOfAPoll(t *testing.T) {
	pollingUntil := func(end time.Duration) *suite.TestRun {
		origin := &wire.Origin{Actor: wire.ActorTest, Stack: []wire.StackLine{{File: "a_test.go", Line: 7}}}
		return &suite.TestRun{Operations: []*suite.Operation{{Origin: origin}, {Origin: origin, Raised: end}}, End: end}
	}
	failing := pollingUntil(time.Second)
	racestest.ExpectEqual(t, "a success before the timeout", EndsPollInTime(pollingUntil(600*time.Millisecond), failing), true)
	racestest.ExpectEqual(t, "a success after the timeout", EndsPollInTime(pollingUntil(1050*time.Millisecond), failing), false)
}

func TestThePollOfABystanderDoesNotCount(t *testing.T) {
	run := func(writes string) *suite.TestRun {
		r := runOfWrites(writes)
		for _, w := range r.Operations {
			w.Worker = w.Actor + " web"
		}
		polled := wire.PendingKey{Key: "web", State: wire.KeyWaiting, Reconciled: []time.Duration{1, 2, 3}}
		r.Failure.Queues = []wire.QueueState{{Name: "scanner", Pending: []wire.PendingKey{polled}}}
		return r
	}
	const usual = "scanner Image web scanned; rules Policy web ready"
	for name, c := range map[string]struct {
		failing, passing string
		counts           bool
	}{
		"another controller's kind differs":    {"scanner Image web scanned; rules Policy web failed", usual, false},
		"its own kind differs":                 {"scanner Image web pending; rules Policy web failed", usual, true},
		"it would have written the wrong kind": {"scanner Image web scanned", "scanner Image web scanned; scanner Policy web ready", true},
		"no kind differs":                      {usual, usual, true},
	} {
		_, counts := PollingKey(run(c.failing), run(c.passing))
		racestest.ExpectEqual(t, name, counts, c.counts)
	}
}
