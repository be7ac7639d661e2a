package wire

// A ComputingMode says what a run does about the work that its tests time. Computing takes no virtual time by itself.
type ComputingMode string

// The values of ComputingMode.
const (
	IgnoresComputing ComputingMode = ""
	// WatchesComputing reports the tests that have timed heavy work, and changes nothing.
	WatchesComputing ComputingMode = "watch"
	// ChargesComputing advances the clock by the CPU time of timed work. Such a run cannot be repeated exactly.
	ChargesComputing ComputingMode = "charge"
)

// The kinds of Remark that a control run makes, and not the binary. They have no subject.
const (
	// DateDecides says that a test has another result if the clock starts at the present time of day.
	DateDecides RemarkKind = "date-decides"
	// ComputingDecides says that a test has another result if computing takes time.
	ComputingDecides RemarkKind = "computing-decides"
	// ComputingUnchecked says that a test has timed heavy work and has passed, and that no control run could repeat it.
	ComputingUnchecked RemarkKind = "computing-unchecked"
)
