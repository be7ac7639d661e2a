package stop

import "context"

// A Scope holds the context of the work that is in progress. The stages that test one operator share a Scope, so
// that a time limit for one phase binds all of them.
type Scope struct{ ctx context.Context }

// NewScope returns a scope whose work ends with ctx.
func NewScope(ctx context.Context) *Scope { return &Scope{ctx} }

// Context returns the context of the current work.
func (s *Scope) Context() context.Context { return s.ctx }

// Interrupted reports whether a signal or a time limit has ended the current work.
func (s *Scope) Interrupted() bool { return s.ctx.Err() != nil }

// Enter makes ctx the context of the scope until leave is called.
func (s *Scope) Enter(ctx context.Context) (leave func()) {
	outer := s.ctx
	s.ctx = ctx
	return func() { s.ctx = outer }
}
