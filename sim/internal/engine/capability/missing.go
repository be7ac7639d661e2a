package capability

import (
	"slices"
	"strings"
)

// NoteSource is the source of the note with which a starting process reports a missing capability. The text of
// the note is the capability.
const NoteSource = "(missing capability)"

// Remedy says what to do about a missing capability.
const Remedy = "update vmreplay, or use a version of the library that its patch fits (see docs/reference/capabilities.md)"

// A MissingSet holds the capabilities that a binary lacks, sorted.
type MissingSet []Capability

// With returns the set with one more capability.
func (m MissingSet) With(c Capability) MissingSet {
	at, isKnown := slices.BinarySearch(m, c)
	if isKnown {
		return m
	}
	return slices.Insert(slices.Clone(m), at, c)
}

// Without returns the set without a capability, or nil if no other is missing.
func (m MissingSet) Without(c Capability) (others MissingSet) {
	for _, other := range m {
		if other != c {
			others = append(others, other)
		}
	}
	return others
}

// Contains reports whether a capability is missing.
func (m MissingSet) Contains(c Capability) bool { return slices.Contains(m, c) }

// Among returns those of some capabilities that are missing, or nil.
func (m MissingSet) Among(needed ...Capability) MissingSet {
	var found MissingSet
	for _, c := range m {
		if slices.Contains(needed, c) {
			found = append(found, c)
		}
	}
	return found
}

// Names joins the names of the capabilities.
func (m MissingSet) Names() string {
	var names []string
	for _, c := range m {
		names = append(names, string(c))
	}
	return strings.Join(names, ", ")
}

// Problem names the capabilities and what happens without them. The set must not be empty.
func (m MissingSet) Problem() string {
	var parts []string
	for _, c := range m {
		parts = append(parts, "the capability "+string(c)+", so "+c.Loss())
	}
	return "the binary lacks " + strings.Join(parts, ", and ")
}

// Explain returns the Problem and the Remedy.
func (m MissingSet) Explain() string { return m.Problem() + ": " + Remedy }
