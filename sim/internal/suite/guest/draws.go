package guest

import (
	"runtime"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// drawHook is called before each read of crypto/rand. If it returns false, the bytes come from the operating system.
//
//go:linkname drawHook crypto/internal/sysrand.vmreplayDraw
var drawHook func() (isSeeded bool)

// installDraws keeps the numbers that the suite's own code draws from the seed out of the reach of programs, and notices
// the first such number. kept may be nil.
func installDraws(kept *originals, randomness wire.Randomness) {
	drawHook = func() bool {
		if randomness == wire.AllReal {
			return false
		}
		mayBeSecret := kept != nil || randomness == wire.RealSecrets
		if !mayBeSecret || !isOfSuite() || inSimulator() {
			return true
		}
		enterSimulator()
		defer leaveSimulator()
		if randomness == wire.RealSecrets {
			return !mayDrawSecret(cachedCallers())
		}
		if !kept.hasSecret && mayDrawSecret(cachedCallers()) {
			kept.noteSecret()
		}
		return true
	}
	if kept == nil {
		return
	}
	next := startHook
	startHook = func(path string, args []string, attr *syscall.ProcAttr, start starter) (int, error) {
		if isOfSuite() {
			asSimulator(func() {
				kept.endBeforeProgram()
				randomness = wire.RealSecrets
			})
		}
		return next(path, args, attr, start)
	}
}

// mayDrawSecret is false for the draws that every suite has: those of TLS, of envtest's certificates and of the IDs of reconciles.
func mayDrawSecret(stack []runtime.Frame) bool {
	for _, f := range stack {
		switch {
		case isOwn(f):
			return true
		case hasAnyPrefix(f.Function, "crypto/tls.", "sigs.k8s.io/controller-runtime/"):
			return false
		case isOfStandardLibrary(f), hasAnyPrefix(f.Function, "github.com/google/uuid.", "k8s.io/apimachinery/pkg/util/uuid."):
		default:
			return true
		}
	}
	return false
}

// isOfStandardLibrary is also true for this package, and for a module whose path has no dot.
func isOfStandardLibrary(f runtime.Frame) bool {
	top, _, hasFolder := strings.Cut(f.Function, "/")
	return !hasFolder || !strings.Contains(top, ".")
}

func hasAnyPrefix(text string, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if strings.HasPrefix(text, prefix) {
			return true
		}
	}
	return false
}
