package oracle

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Two schedules part at the Job that comes first, whichever run creates it.
func TestRunsPartAtTheEarlierStep(t *testing.T) {
	often := &engine.Trace{Steps: []engine.Step{{}, {At: time.Minute}, {At: time.Hour}}}
	rarely := &engine.Trace{Steps: []engine.Step{{}, {At: time.Hour}}}
	for _, p := range []*Parting{PartingOf(often, rarely, engine.Ref{}), PartingOf(rarely, often, engine.Ref{})} {
		if p == nil || p.Step != &often.Steps[1] || !p.Early {
			t.Errorf("got %+v, want the early step after a minute", p)
		}
	}
}
