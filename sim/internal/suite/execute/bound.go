package execute

import (
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxWorkOfTest bounds the work between the start or the end of one test and that of the next, in every run of a FaultPlan.
// A run that no earlier one can be compared with, such as the reference run of a search, has only this bound.
const maxWorkOfTest = 3_000_000

// sampledWork is for how long before its bound a run counts who sends its messages.
const sampledWork = 10_000

// A workMeter measures suite.SuiteResult.Work, and bounds it. Steps would not do as a measure: a reconcile that only reads
// from a cache takes none, and neither does a write that waits for a webhook again and again.
type workMeter struct {
	// limit is suite.FaultPlan.MaxWork.
	limit int
	// total is the work so far, and beforeTest the work until a test last started or ended.
	total, beforeTest int
	// senders counts the latest messages.
	senders map[sender]int
}

// A sender is the code that has sent a message. Either field may be empty.
type sender struct {
	// queue is the name of a work queue, and origin the text of a wire.Origin.
	queue, origin string
}

// left returns how much more work the run may do.
func (m *workMeter) left() int {
	forTest := maxWorkOfTest - (m.total - m.beforeTest)
	if m.limit == 0 {
		return forTest
	}
	return min(forTest, m.limit-m.total)
}

// countTurn counts a turn of the engine, and the messages that have arrived for it.
func (m *workMeter) countTurn(arrivals []protocol.Arrival) {
	m.total += 1 + len(arrivals)
	if m.left() > sampledWork {
		return
	}
	if m.senders == nil {
		m.senders = map[sender]int{}
	}
	for _, a := range arrivals {
		switch {
		case a.Kind == protocol.Request:
			m.senders[sender{origin: a.Header[wire.HeaderOrigin]}]++
		case a.Kind == protocol.Note && a.Source == wire.SourceCache:
			m.senders[sender{origin: a.Text}]++
		case a.Kind == protocol.Note && a.Op == protocol.QueueGet:
			m.senders[sender{queue: a.Source}]++
		}
	}
}

// excess explains a run that has exceeded its bound, or returns "". decode reads the text of a wire.Origin.
func (m *workMeter) excess(decode func(string) *wire.Origin) string {
	if m.left() >= 0 {
		return ""
	}
	counts := map[string]int{}
	for s, count := range m.senders {
		counts[s.describe(decode)] += count
	}
	busiest := ""
	for _, description := range slices.Sorted(maps.Keys(counts)) {
		if counts[description] > counts[busiest] {
			busiest = description
		}
	}
	text := fmt.Sprintf("the run has not ended after %d messages", m.total)
	if busiest == "" {
		return text
	}
	return text + ", and the busiest code was " + busiest
}

func (s sender) describe(decode func(string) *wire.Origin) string {
	if s.queue != "" {
		return fmt.Sprintf("the controller %q", s.queue)
	}
	origin := decode(s.origin)
	text := "a controller"
	switch {
	case origin.Actor == wire.ActorTest:
		text = "the test"
	case origin.Queue != "":
		text = fmt.Sprintf("the controller %q", origin.Queue)
	}
	if lines := suite.LineAndCaller(origin.Stack); len(lines) > 0 {
		text += " at " + lines[0].String()
	}
	return text
}

// checkBounds abandons the run of a FaultPlan that has exceeded one of its bounds. A plain run has only the user's -timeout.
func (d *driver) checkBounds(arrivals []protocol.Arrival) {
	if d.Plan == nil {
		return
	}
	d.work.countTurn(arrivals)
	if excess := d.work.excess(d.recorder.DecodeOrigin); excess != "" {
		d.fail(excess)
	}
	if excess := d.recorder.Excess(); excess != "" {
		d.fail(excess)
	}
}
