package finding

// A RevisionPresence says whether one revision has a finding.
type RevisionPresence int

const (
	// PresenceUnknown means that the revision could not run the finding's case, or that its runs have decided nothing.
	PresenceUnknown RevisionPresence = iota
	// Absent means that the revision has run the case without the failure, or that it lacks the finding's test.
	Absent
	// Present means that a run of the revision has shown the finding.
	Present
)

// A ChangeOrigin says what a change does to a finding. test --base and diff reject an Introduced finding, and diff --prove demands
// a Fixed one.
type ChangeOrigin int

const (
	// UnknownOrigin means that a revision could not tell whether it has the finding. It never passes a gate.
	UnknownOrigin ChangeOrigin = iota
	// Introduced means that only the working tree has the finding.
	Introduced
	// Inherited means that both revisions have the finding.
	Inherited
	// Exposed means that the base's code has the mistake, and that only a test of the change shows it, after an injected error.
	// Compare never returns it, because it needs a third build, of the base's code with the working tree's tests.
	Exposed
	// Fixed means that only the base has the finding.
	Fixed
	// Unseen means that neither revision has the finding.
	Unseen
)

// Compare returns the origin of a finding from what the base and the working tree have shown.
func Compare(onBase, onHead RevisionPresence) ChangeOrigin {
	switch {
	case onBase == PresenceUnknown, onHead == PresenceUnknown:
		return UnknownOrigin
	case onBase == Present && onHead == Present:
		return Inherited
	case onBase == Present:
		return Fixed
	case onHead == Present:
		return Introduced
	}
	return Unseen
}
