package testbinary

import (
	"fmt"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onReconcileError sigs.k8s.io/controller-runtime/pkg/internal/controller.vmreplayOnError
var onReconcileError func(err error)

// maxErrorText bounds the text of an error, which may print whole objects.
const maxErrorText = 2 << 10

// installReconcileErrors reports the errors that reconcilers return to controller-runtime.
func installReconcileErrors(h *host) {
	onReconcileError = func(err error) {
		if patched.Goroutine() == 0 {
			return
		}
		patched.EnterSimulator() // a lock in the method Error must not become a place for stalls
		defer patched.LeaveSimulator()
		text := fmt.Sprint(err) // unlike that method, this survives a nil pointer
		h.Note(wire.SourceError, "", "", shortened(text, maxErrorText))
	}
}
