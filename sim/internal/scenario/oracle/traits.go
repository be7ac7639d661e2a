package oracle

// Traits tell other packages how to treat the violations of an oracle, so that they need not know it by name. The zero
// value suits an oracle that finds a wrong state in the cluster. A Breach has what varies between violations.
type Traits struct {
	// Harm is the consequence of a violation.
	Harm Harm
	// Fix says what holds once the mistake is fixed.
	Fix Fix
	// NeedsEvidence reports that one run proves nothing, because a generated value may simply be wrong. The oracle then
	// judges only the histories of its plan, and only the plan reports a breach.
	NeedsEvidence bool
	// WaitsForTimers reports that the oracle judges work which a timer of the operator starts, such as a scheduled Job.
	// A run on real servers must then sit out such timers. The oracle's histories are long, so they follow those of
	// other plans that have the same priority.
	WaitsForTimers bool
	// ComparesLives marks the one oracle that judges the histories of LifeOf. It finds nothing once the object is gone,
	// and so makes no further run.
	ComparesLives bool
	// IfRestartHeals, if set, is a sentence that explains a violation which a restart of the operator heals.
	IfRestartHeals string
}

// TraitsOf returns the traits of the named oracle. They are zero for the name of any other check.
func TraitsOf(name string) Traits { return named(name).Traits }

// A Harm is what a violation does to the users of the operator. Package consequence explains the levels.
type Harm int

// The harms. An outage that a run shows outweighs a milder harm that the oracle declares.
const (
	// AsObserved derives the level from the objects that differ.
	AsObserved Harm = iota
	Minor
	WrongStatus
	Drift
	Outage
)

// A Fix is what holds once a mistake is fixed. An exported test waits for that.
type Fix int

// The fixes.
const (
	// RightState means that the differences are gone.
	RightState Fix = iota
	// ServedOrRefused means that the operator serves an object that it could not handle at all, or that the object is
	// refused. The operator may then write nothing, and the API server may reject even the creation.
	ServedOrRefused
	// UnknownFix means that only the operator's authors know the right state. No run can then show that the violation
	// heals, and no test can be exported.
	UnknownFix
)
