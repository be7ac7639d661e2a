package ids

import "slices"

// A FindingIdentity holds every ID under which a user may have stored a finding: in a baseline, in a saved file or in a commit message.
//
// The ID of a race depends on the equal lines in other specs, so it can pass to another race when a spec is added or removed. An ID
// that was stored together with its test therefore follows that test.
type FindingIdentity struct {
	ID string
	// Superseded holds the less precise IDs that earlier releases gave the finding in any test.
	Superseded []string
	// Former holds other IDs of earlier releases. They do not match if they were stored for a test that the finding does not fail.
	Former []string
	// Alias is the ID that a race has once another spec gains an equal line, or once no other spec has one. It matches only if it was
	// stored for a test that the finding fails.
	Alias string
	// Tests names the tests that the finding fails. It is empty for the finding of a scenario.
	Tests []string
}

// Matches reports whether a stored ID names the finding. test is the test that was stored with that ID, or "".
func (i FindingIdentity) Matches(id, test string) bool {
	switch {
	case id == i.ID, slices.Contains(i.Superseded, id):
		return true
	case test == "", len(i.Tests) == 0:
		return slices.Contains(i.Former, id)
	case slices.Contains(i.Tests, test):
		return id == i.Alias || slices.Contains(i.Former, id)
	}
	return false
}

// AsReported returns the identity as a report has it, whose JSON has one list for the IDs of all earlier releases.
func (i FindingIdentity) AsReported() FindingIdentity {
	i.Former = slices.Concat(i.Former, i.Superseded)
	i.Superseded = nil
	return i
}
