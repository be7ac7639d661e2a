package syntax

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// A Scope is what the parts of one scenario know of each other, over all its
// files: the names that they declare, and the problems that were found so far.
type Scope struct {
	Catalog Catalog

	Until     time.Duration // the length of the run; 0 if it is not known
	Lasts     time.Duration // all durations together that were read so far
	FrontEnds int           // of the API
	Variants  []string      // of the controllers; nil if they are not known

	Controllers, StandIns, Events, Checks, Nodes, Leases Names

	// Deprecations lists the names of an earlier release that the files use.
	Deprecations []Deprecation
	// Outdated reports that the scenario has a controller type or kind that only an earlier
	// release had.
	Outdated bool

	errs     Errors
	problems int              // how many were found, told or not
	compiled map[string]error // what is wrong with the expressions so far
	deferred []func()         // what can be checked only when all files are read
}

// NewScope is an empty one. Names are checked against the catalog.
func NewScope(cat Catalog) *Scope {
	return &Scope{
		Catalog: cat, compiled: map[string]error{},
		Controllers: Names{Sort: "process"}, StandIns: Names{Sort: "stand-in"},
		Events: Names{Sort: "event"}, Checks: Names{Sort: "check"},
		Nodes: Names{Sort: "node"}, Leases: Names{Sort: "lease"},
	}
}

// Define takes in the kinds of CustomResourceDefinitions.
func (s *Scope) Define(crds []string) error { return extend(s, s.Catalog.With, crds) }

// Expect takes in a kind that comes later.
func (s *Scope) Expect(kind Later) error { return extend(s, s.Catalog.Expecting, kind) }

func extend[T any](s *Scope, by func(T) (Catalog, error), more T) error {
	if by == nil {
		return errors.New("custom kinds cannot be taken in here")
	}
	cat, err := by(more)
	if err == nil {
		cat.Renames = s.Catalog.Renames
		s.Catalog = cat
	}
	return err
}

// Later puts off a check until all files are read, and all names known.
func (s *Scope) Later(check func()) { s.deferred = append(s.deferred, check) }

// Finish makes the checks that were put off. The error is an Errors with all
// problems; file is where it says that there are more of them.
func (s *Scope) Finish(file string) error {
	for len(s.deferred) > 0 {
		check := s.deferred[0]
		s.deferred = s.deferred[1:]
		check()
	}
	if s.Tired() {
		at := Pos{File: file, Line: 1, Column: 1}
		s.errs = append(s.errs, &Error{Pos: at, Message: fmt.Sprintf("there are %d problems: only %d are listed", s.problems, maxErrors)})
	}
	return s.errs.OrNil()
}

// Problems is how many problems were found so far.
func (s *Scope) Problems() int { return s.problems }

// A Name is a text and where it stands.
type Name struct {
	Text string
	Pos  Pos
}

// Texts are the names without their positions.
func Texts(names []Name) []string {
	var all []string
	for _, n := range names {
		all = append(all, n.Text)
	}
	return all
}

// Names are the things of one sort that a scenario declares, and where.
type Names struct {
	Sort string // "event"
	// Broken is set when a declaration could not be read, so that a name that
	// is not here may still be right.
	Broken bool

	at map[string]Pos
}

// Has says whether a name was declared.
func (n *Names) Has(name string) bool {
	_, ok := n.at[name]
	return ok
}

// Add takes in a name without looking whether it is taken.
func (n *Names) Add(name Name) {
	if n.at == nil {
		n.at = map[string]Pos{}
	}
	n.at[name.Text] = name.Pos
}

// All are the names, sorted.
func (n *Names) All() []string { return slices.Sorted(maps.Keys(n.at)) }

// Declare adds a name, or reports that it is taken.
func (s *Scope) Declare(to *Names, name Name) {
	if name.Text == "" {
		to.Broken = true
		return
	}
	if first, taken := to.at[name.Text]; taken {
		s.Errorf(name.Pos, "the %s %q is here twice: first on line %d", to.Sort, name.Text, first.Line)
		return
	}
	to.Add(name)
}

// Refer checks, once all files are read, that a name is declared in them.
func (s *Scope) Refer(name Name, what string, to ...*Names) {
	if name.Text == "" {
		return
	}
	s.Later(func() {
		var valid []string
		for _, n := range to {
			if n.Broken || n.Has(name.Text) {
				return
			}
			valid = append(valid, n.All()...)
		}
		s.Unknown(name.Pos, what, name.Text, valid)
	})
}

// IsOneOf checks a name against a fixed list.
func (s *Scope) IsOneOf(name Name, what string, valid []string) bool {
	if name.Text == "" {
		return false
	}
	if !slices.Contains(valid, name.Text) {
		s.Unknown(name.Pos, what, name.Text, valid)
		return false
	}
	return true
}
