package recorder

import (
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// gainDigit carries out the fault of the resource version that a test's schedule has before an operation, if there is one.
func (t *ClusterTap) gainDigit(s *testRecord, o *suite.Operation) {
	if len(s.schedule) == 0 || !o.IsWrite() {
		return
	}
	f, isListed := s.schedule[suite.DigitBefore(o.Point.String()).Point]
	if !isListed {
		return
	}
	last := t.server.Version()
	next, fits := longerVersion(last, t.KeepsVersionOrder)
	if !fits {
		return
	}
	t.server.SkipVersions(next)
	s.Faults = append(s.Faults, f)
	s.Digits = append(s.Digits, suite.GainedDigit{Write: o, Last: last, Next: next})
}

// longerVersion returns a version with more digits than last. fits is false if that would exceed etcd's 63 bits.
//
// The version after 57 is 101, which as text is less than 57. It is not 100, so that the next fault finds a smaller text
// again: 1001. With keepsOrder the version is 990000, which leaves room for many writes before the next digit.
func longerVersion(last uint64, keepsOrder bool) (next uint64, fits bool) {
	digits := len(strconv.FormatUint(last, 10))
	text := "1" + strings.Repeat("0", digits-1) + "1"
	if keepsOrder {
		text = strings.Repeat("9", digits) + "0000"
	}
	next, err := strconv.ParseUint(text, 10, 63)
	return next, err == nil
}
