package suite

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// VersionProcess begins the point of every fault of the resource version.
const VersionProcess = "version"

// VerbGainsDigit is the verb of such a point. The point of a write follows it.
const VerbGainsDigit = "gains a digit before"

const digitPrefix = VersionProcess + ": " + VerbGainsDigit + " "

// DigitBefore returns the fault that makes the resource version one digit longer just before a write, which is given by the
// text of its Operation.Point. The fault has neither a delay nor an effect, and takes no virtual time.
func DigitBefore(write string) engine.Fault { return engine.Fault{Point: digitPrefix + write} }

// WriteAfterDigit is the inverse of DigitBefore.
func WriteAfterDigit(f engine.Fault) (write string, ok bool) {
	return strings.CutPrefix(f.Point, digitPrefix)
}

// IsOfVersion reports whether DigitBefore has made a fault.
func IsOfVersion(f engine.Fault) bool { return f.Process() == VersionProcess }

// A GainedDigit is a fault of the resource version that has had an effect.
type GainedDigit struct {
	// Write is the operation that the fault precedes.
	Write *Operation
	// Last is the version of the write before the fault, and Next that of the write after it.
	Last, Next uint64
}

func (d GainedDigit) String() string {
	return fmt.Sprintf("the resource version goes from %d to %d", d.Last, d.Next)
}
