package operator

import (
	"slices"
	"time"
)

// A NeighbourRole says how a profile's program takes part in the scenarios of other programs, with --real NAME=DIR.
type NeighbourRole struct {
	// Name is the NAME of the flag, and of the program's tree in scenarios. It is "" if the program is no neighbour.
	Name string
	// Plays is the fake, or the type of the model, that the program replaces.
	Plays string
	// Process names the program in a scenario that has no model for it to replace.
	Process string
	// StartUp and Replacements adapt a scenario that was not written for the real program, as in Model.
	StartUp      time.Duration
	Replacements []string
	// Fakes are the fakes that the program needs in a scenario whose pods run.
	Fakes []string
	// Singletons are the kinds of which a cluster may have only one object. The pack's object of such a kind gives way to that
	// of the scenario. If the program replaces a fake, it also gives way to that of another neighbour.
	Singletons []string
}

// NeighbourNames returns the sorted names that --real NAME=DIR accepts.
func NeighbourNames() (names []string) {
	for _, p := range known() {
		if p.Neighbour.Name != "" {
			names = append(names, p.Neighbour.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// NeighbourProfile returns the profile with a neighbour's name that fits the most checkouts, or nil.
func NeighbourProfile(name string) *Profile {
	for _, p := range slices.Backward(known()) {
		if name != "" && p.Neighbour.Name == name {
			return p
		}
	}
	return nil
}
