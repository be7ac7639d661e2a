package testbinary

import (
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

//go:linkname onEnvironmentStarted sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayStarted
var onEnvironmentStarted func()

// For its first five seconds, kube-apiserver delays each create of a CRD's objects by two. A test would therefore behave
// differently alone than in the middle of its suite, and no short delay could reorder two of its creates.
//
// So the runs of a finding let the CRDs age, as on a slow machine. A test that starts its own Environment still has one
// delayed create, during which many tests expect their manager to start. A later test has none.
const afterStart, beforeNextTest = 3 * time.Second, 2 * time.Second

// installWarmUp returns the function to call before a test begins.
func installWarmUp() (beforeTest func()) {
	var started atomic.Int64
	onEnvironmentStarted = func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		time.Sleep(afterStart)
		started.Store(time.Now().UnixNano())
	}
	return func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		at := started.Swap(0)
		if at != 0 {
			time.Sleep(time.Until(time.Unix(0, at).Add(beforeNextTest)))
		}
	}
}
