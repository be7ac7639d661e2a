package wire

// A MapLoop is a place at which a suite iterates over a map.
type MapLoop struct {
	// Line is the innermost line of the user's module, with its file as the binary names it.
	Line StackLine
	// Library is the function that has the loop, if Line only calls it: "sets.Set[...].UnsortedList".
	Library string `json:",omitempty"`
}

// A FixedMapOrder makes loops over maps begin at one slot, instead of a random one. It changes no other random choice.
type FixedMapOrder struct {
	// Slot 0 gives a map of up to eight entries in the order of their insertion.
	Slot uint64
	// All selects every loop, and makes the run report each. Otherwise only Loops are affected.
	All   bool      `json:",omitempty"`
	Loops []MapLoop `json:",omitempty"`
}
