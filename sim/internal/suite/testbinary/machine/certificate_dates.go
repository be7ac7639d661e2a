package machine

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// justMadeHook reports whether a certificate counts as made at the time of its verification, which is zero for the present.
//
//go:linkname justMadeHook crypto/x509.vmreplayIsJustMade
var justMadeHook func(notBefore, verifiedAt time.Time) bool

// installCertificateDates deals with certificates that the real clock has dated, and which the suite's clock has not reached.
// One that a started program has made during the run is valid. Any other is remarked, unless the user has chosen the date.
func installCertificateDates(h journal.Remarker, m *machine, startsToday bool) {
	justMadeHook = func(notBefore, verifiedAt time.Time) bool {
		if patched.Goroutine() == 0 {
			return false
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		now := time.Unix(0, patched.SuiteNow())
		isForPresent := verifiedAt.IsZero() || now.Sub(verifiedAt).Abs() < time.Second
		if !isForPresent || !notBefore.After(now) || notBefore.After(time.Unix(0, realNow())) {
			return false
		}
		if m.started > 0 && notBefore.Unix() >= time.Unix(0, m.began).Unix() {
			return true
		}
		if startsToday {
			h.Remark(wire.EarlyClock, notBefore.UTC().Format(time.RFC3339))
		}
		return false
	}
}
