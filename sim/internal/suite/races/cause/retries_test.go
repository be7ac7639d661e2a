package cause

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

func TestOnlyAnErrorThatOutlastsTheDelaysIsAStuckRetry(t *testing.T) {
	run := &suite.TestRun{Operations: []*suite.Operation{{Raised: time.Second, Fault: engine.Fault{Delay: time.Second}}, {Raised: 3 * time.Second}}}
	for at, want := range map[time.Duration]bool{0: false, 1500 * time.Millisecond: true, 2 * time.Second: false, 3 * time.Second: false} {
		racestest.ExpectEqual(t, "an error at "+at.String()+" is during the delay", isDuringDelay(run, at), want)
	}
}
