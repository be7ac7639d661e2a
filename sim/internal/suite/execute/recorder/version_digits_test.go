package recorder

import (
	"math"
	"strconv"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestTheVersionGainsADigitOnlyBeforeItsWrite(t *testing.T) {
	digit := suite.DigitBefore("test: update Pod #2")
	for keepsOrder, want := range map[bool]uint64{false: 101, true: 990000} {
		r := newRecording(suite.FaultPlan{KeepsVersionOrder: keepsOrder, Faults: map[string]fault.Schedule{"edits": {digit}}})
		r.version = 57
		r.report(wire.Spec, "edits", wire.Running)
		r.send(fromTest, "update", "Pod", "web", 200)
		expectEqual(t, "version after another write", r.version, 57)
		r.send(fromTest, "update", "Pod", "web", 200)
		expectEqual(t, "next version", r.version+1, want)
		expectEqual(t, "faults", r.test("edits").Faults, fault.Schedule{digit})
		expectEqual(t, "last version", r.test("edits").Digits[0].Last, 57)
	}
}

func TestEachFurtherDigitGivesASmallerText(t *testing.T) {
	last := uint64(57)
	gains := 0
	for {
		next, fits := longerVersion(last, false)
		if !fits {
			break
		}
		isSmallerText := strconv.FormatUint(next, 10) < strconv.FormatUint(last, 10)
		if next <= last || next > math.MaxInt64 || !isSmallerText {
			t.Fatalf("got %d after %d, want a greater int64 with a smaller text", next, last)
		}
		last = next
		gains++
	}
	expectEqual(t, "digits that 57 can gain", gains, 17)
}
