package kinds

// A SearchPhase says how much use a search still has for faults of requests.
type SearchPhase int

// The values of SearchPhase.
const (
	Early      SearchPhase = iota // some trials of requests have not been dealt
	Late                          // requests have only random faults left
	NoRequests                    // the suite sends none
)

// A RoundShare is a kind's part of each cycle of rounds. A cycle has at least planning.ChanceInterval rounds.
type RoundShare struct {
	// Weight is the number of the kind's rounds, which are spread evenly over the cycle.
	Weight int
	// First is the position of the first one. It keeps the kinds apart. A negative position counts from the cycle's end.
	First int
}

// Has reports whether the share includes a position in a cycle of some length.
func (s RoundShare) Has(position, length int) bool {
	for i := range s.Weight {
		if position == (length+s.First+i*length/s.Weight)%length {
			return true
		}
	}
	return false
}
