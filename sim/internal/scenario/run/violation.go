package run

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// An OracleFailure is the failure of an oracle.
type OracleFailure struct {
	// Check is the name of the check in the scenario, and Oracle that of the oracle.
	Check, Oracle string
	// Differences are ordered with the most telling first.
	Differences []state.Difference
	// Probe is the restart that corrects the differences, if the oracle is restart-changes-nothing.
	Probe *Probe
	// Fresh is the reference run that the differences are measured against, with call stacks. It is set only if the
	// judged run has them too.
	Fresh *engine.Trace
	// Expected holds the objects of the differences as they are in the expected state, if that has them. The keys are
	// from engine.Ref.String, because JSON and the journals of shards take only text as keys.
	Expected map[string]map[string]any
}

// An Exemption says why an oracle did not compare a run, or compared only a part of it.
type Exemption struct {
	Oracle string
	Reason Reason
	// Hidden is what the oracle would report, if the reason is "waived".
	Hidden *OracleFailure
}

// A Reason is a circumstance in which a difference proves nothing. Package oracle lists the reasons.
type Reason string
