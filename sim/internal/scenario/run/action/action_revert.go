package action

// Revert is the user's return to the sample: it undoes all earlier changes of fields.
type Revert struct{}

func (Revert) perform(s *Script) {
	if s.exists() {
		s.change("reverted", "revert", s.target.Manifest)
	}
}
