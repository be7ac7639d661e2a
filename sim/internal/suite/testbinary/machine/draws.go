package machine

import (
	cryptorand "crypto/rand"
	"math/rand/v2"
	"runtime"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

// DrawHook is called before each read of crypto/rand. If it returns false, the bytes come from the operating system.
//
//go:linkname DrawHook crypto/internal/sysrand.vmreplayDraw
var DrawHook func() (isSeeded bool)

// numberHook is called for each number of math/rand that stock Go would seed at random. It may replace that number.
//
//go:linkname numberHook runtime.vmreplayNumber
var numberHook func() (number uint64, isReal bool)

// realNumbers is seeded outside the bubble, and thus by the operating system.
var realNumbers = newRealNumbers()

func newRealNumbers() *rand.ChaCha8 {
	var seed [32]byte
	_, _ = cryptorand.Read(seed[:]) // never fails
	return rand.NewChaCha8(seed)
}

// installDraws tells s of the draws of the suite's own code, and makes them real once s demands that.
func installDraws(s *secrets) {
	DrawHook = func() bool {
		if !patched.IsOfSuite() || patched.InSimulator() {
			return true
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		return !isRealDraw(s, func() bool { return mayDrawSecret(stacks.CachedCallers(), s.hasRealKeys) })
	}
	numberHook = func() (uint64, bool) {
		if !patched.IsOfSuite() || patched.InSimulator() {
			return 0, false
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if !isRealDraw(s, userCallsMathRand) {
			return 0, false
		}
		return realNumbers.Uint64(), true
	}
}

// isRealDraw calls isOwnDraw only if the answer matters, because that function unwinds the stack.
func isRealDraw(s *secrets, isOwnDraw func() bool) bool {
	if s.hasDrawn && !s.areReal || !isOwnDraw() {
		return false
	}
	s.noteDraw()
	return s.areReal
}

// userCallsMathRand is false for the draws of libraries, which are jitter and generated names. Every suite has those.
func userCallsMathRand() bool {
	var pcs [16]uintptr
	isBelowRand := false
	for _, pc := range pcs[:runtime.Callers(2, pcs[:])] {
		for _, f := range stacks.CachedFramesOf(pc) {
			isOfRand := stacks.HasAnyPrefix(f.Function, "math/rand.", "math/rand/v2.")
			if isBelowRand && !isOfRand {
				return stacks.IsWrittenByUser(f)
			}
			isBelowRand = isOfRand
		}
	}
	return false
}

// mayDrawSecret is false for the draws that every suite has: those of TLS, of envtest's certificates and of the IDs of reconciles.
// With countsEnvtest, it is true for those certificates.
func mayDrawSecret(stack []runtime.Frame, countsEnvtest bool) bool {
	for _, f := range stack {
		switch {
		case stacks.IsOwn(f):
			return true
		case stacks.HasAnyPrefix(f.Function, "sigs.k8s.io/controller-runtime/pkg/internal/testing/certs."):
			return countsEnvtest
		case stacks.HasAnyPrefix(f.Function, "crypto/tls.", "sigs.k8s.io/controller-runtime/"):
			return false
		case stacks.IsOfStandardLibrary(f), stacks.HasAnyPrefix(f.Function, "github.com/google/uuid.", "k8s.io/apimachinery/pkg/util/uuid."):
		default:
			return true
		}
	}
	return false
}
