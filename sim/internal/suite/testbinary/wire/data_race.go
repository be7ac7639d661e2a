package wire

// A DataRace is one report of Go's race detector: two goroutines have used the same memory without synchronization.
type DataRace struct {
	// Accesses holds the access at which the detector has noticed the race, and then the earlier one.
	Accesses [2]MemoryAccess
}

// An AccessKind says what a goroutine does with memory. The values are stored in files.
type AccessKind string

// The values of AccessKind.
const (
	AccessRead  AccessKind = "read"
	AccessWrite AccessKind = "write"
)

// A MemoryAccess is one side of a DataRace. It is the zero value if the report was cut off before it.
type MemoryAccess struct {
	Kind AccessKind
	// Site is the innermost line outside the Go runtime, which may be in a library. Its file begins with the import path of
	// its package, so it is the same on every machine.
	Site StackLine `json:",omitzero"`
	// Stack leads to the access, and Creation to the go statement of its goroutine, innermost line first. In a
	// FailedAssertion, both hold only the lines of the user's module.
	Stack, Creation []StackLine `json:",omitempty"`
}

// Line returns the line that identifies the access. It is the zero value if the detector has lost the stack.
func (a MemoryAccess) Line() StackLine {
	if len(a.Stack) > 0 {
		return a.Stack[0]
	}
	return a.Site
}

// Lines returns the file and line of both accesses, sorted, so that the result does not depend on which came first.
func (r *DataRace) Lines() [2]string {
	first := r.Accesses[0].Line().String()
	second := r.Accesses[1].Line().String()
	return [2]string{min(first, second), max(first, second)}
}
