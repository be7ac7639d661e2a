package search

import (
	"net/http"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestAControllerWritesBetweenTheTestsReadAndUpdate(t *testing.T) {
	// The test waits for the first write, so a delay of all the controller's updates moves the test too.
	m := newModel(t, modelSpec{"spec", func(p *play) {
		p.Waits = wire.Waits{ShortestLimit: 10 * time.Second}
		_, awaited := p.request(wire.ActorController, "update", "Service", "createService", p.order())
		write, _ := p.request(wire.ActorController, "update", "Service", "tryService", awaited)
		read, reply := p.request(wire.ActorTest, "get", "Service", "expectService", awaited+4*modelInterval)
		update, end := p.request(wire.ActorTest, "update", "Service", "expectService", reply)
		p.End = end
		if read.At < write.At && write.At < update.At {
			update.Status = http.StatusConflict
			update.Changes = nil
			p.fail("expectService")
		}
	}})
	r := m.search(Options{Budget: planning.ChanceInterval - 1})
	if len(r.Races) != 1 || r.Races[0].Class != races.TestRace {
		t.Errorf("want one race of the test in the first rounds, got %+v", r.Races)
	}
}
