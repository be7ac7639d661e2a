package scenariofiles

import "github.com/vmreplay/vmreplay/sim/internal/build/checkout"

// A SharedTree keeps a source tree open for many plans with the same Trees. Opening a tree runs
// the go command and hashes all source files, which costs more than a short scenario's runs.
type SharedTree struct{ subject *checkout.Subject }

// Close closes the tree. The next plan opens it again.
func (s *SharedTree) Close() {
	if s.subject != nil {
		s.subject.Close()
		s.subject = nil
	}
}

// openTree returns the shared tree, or else opens one.
func (t *Trees) openTree(c checkout.Config) (subject *checkout.Subject, err error) {
	if t.Shared == nil {
		return checkout.Open(c)
	}
	if t.Shared.subject == nil {
		t.Shared.subject, err = checkout.Open(c)
	}
	return t.Shared.subject, err
}

// discard closes a tree from openTree after an error.
func (t *Trees) discard(subject *checkout.Subject) {
	if t.Shared != nil {
		t.Shared.Close()
	} else {
		subject.Close()
	}
}
