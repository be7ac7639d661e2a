package protocol

import "fmt"

// EnvVisits makes a child report Visits in the runs that set Options.Callers.
const EnvVisits = "VMREPLAY_VISITS"

// A Visit is a moment at which control passes to the program's own code: a function is entered, or
// a request returns. A child sends it to Discoverer.Discover and stands still until that returns, so
// the parent can attach a debugger.
type Visit struct {
	// Place is the function that is entered, as Ran receives it, or the call to which a request
	// returns, as in Arrival.Callers.
	Place   string
	Returns bool // a request returns
	// PID and Goroutine identify the goroutine, and PC the next instruction of the program's own
	// code that it will execute.
	PID, Goroutine int
	PC             uintptr
	GoVersion      string
}

// visitKind marks the Arrival that carries a Visit.
const visitKind ArrivalKind = "visit"

// visitFormat encodes the fields of a Visit other than Place.
const visitFormat = "%t %d %d %d %q"

// Arrival returns the message that carries the visit.
func (v Visit) Arrival() *Arrival {
	return &Arrival{Kind: visitKind, Key: v.Place, Text: fmt.Sprintf(visitFormat, v.Returns, v.PID, v.Goroutine, v.PC, v.GoVersion)}
}

// VisitOf returns the Visit that an argument of Discoverer.Discover carries, if it carries one.
func VisitOf(a *Arrival) (v Visit, ok bool) {
	if a.Kind != visitKind {
		return v, false
	}
	v.Place = a.Key
	_, err := fmt.Sscanf(a.Text, visitFormat, &v.Returns, &v.PID, &v.Goroutine, &v.PC, &v.GoVersion)
	return v, err == nil
}

// VisitAnswer returns the answer to a Visit. again asks for the later entries of the same function.
func VisitAnswer(again bool) Action {
	if again {
		return Action{Kind: Open}
	}
	return Action{Kind: End}
}
