package syntax

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// A Scope is the state shared by all files of one scenario: the declared names and the errors found
// so far.
type Scope struct {
	Catalog Catalog

	Until     time.Duration // the length of the run; 0 if it is not known
	Lasts     time.Duration // the sum of all durations read so far
	FrontEnds int           // the number of kube-apiserver replicas
	Variants  []string      // the variants of the controllers; nil if unknown

	Controllers, Fakes, Events, Checks, Nodes, Leases Names

	// Old translates the names of an earlier release that the files use.
	Old migrate.Translator

	errs     Errors
	problems int               // the number of errors, including those beyond the limit
	compiled map[string]error  // the compile result of each expression
	deferred []func()          // checks that run after all files are read
	texts    map[string][]byte // the files that were opened, by the name that errors show
}

// NewScope returns an empty scope that checks names against cat.
func NewScope(cat Catalog) *Scope {
	return &Scope{
		Catalog: cat, Old: migrate.Translator{Renames: cat.Renames}, compiled: map[string]error{},
		Controllers: Names{Sort: "process"}, Fakes: Names{Sort: "fake"},
		Events: Names{Sort: "event"}, Checks: Names{Sort: "check"},
		Nodes: Names{Sort: "node"}, Leases: Names{Sort: "lease"},
	}
}

// Define adds the kinds from CRD files to the catalog.
func (s *Scope) Define(crds []string) error { return extend(s, s.Catalog.With, crds) }

// Expect adds a kind whose CRD is created during the run to the catalog.
func (s *Scope) Expect(kind Later) error { return extend(s, s.Catalog.Expecting, kind) }

func extend[T any](s *Scope, by func(T) (Catalog, error), more T) error {
	if by == nil {
		return errors.New("custom kinds are not supported here")
	}
	cat, err := by(more)
	if err == nil {
		cat.Renames = s.Catalog.Renames
		cat.Setups = s.Catalog.Setups
		cat.Installed = s.Catalog.Installed
		s.Catalog = cat
	}
	return err
}

// Later defers a check until all files are read and all names are known.
func (s *Scope) Later(check func()) { s.deferred = append(s.deferred, check) }

// Finish runs the deferred checks and returns all problems as an Errors. If there are too many, it
// adds an error about that at the start of file.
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

// Problems returns the number of problems found so far.
func (s *Scope) Problems() int { return s.problems }

// A Name is a string and its position.
type Name struct {
	Text string
	Pos  Pos
}

// Texts returns the names without their positions.
func Texts(names []Name) []string {
	var all []string
	for _, n := range names {
		all = append(all, n.Text)
	}
	return all
}

// Names is the set of names of one category that a scenario declares, with their positions.
type Names struct {
	Sort string // what the names identify, such as "event"
	// Broken is set if a declaration could not be read, so that a name missing from the set may
	// still be valid.
	Broken bool

	at map[string]Pos
}

// Has reports whether a name was declared.
func (n *Names) Has(name string) bool {
	_, ok := n.at[name]
	return ok
}

// Add adds a name without checking for duplicates.
func (n *Names) Add(name Name) {
	if n.at == nil {
		n.at = map[string]Pos{}
	}
	n.at[name.Text] = name.Pos
}

// All returns the names, sorted.
func (n *Names) All() []string { return slices.Sorted(maps.Keys(n.at)) }

// Declare adds a name, or reports it as a duplicate.
func (s *Scope) Declare(to *Names, name Name) {
	if name.Text == "" {
		to.Broken = true
		return
	}
	if first, taken := to.at[name.Text]; taken {
		s.Errorf(name.Pos, "the %s %q is declared twice: first on line %d", to.Sort, name.Text, first.Line)
		return
	}
	to.Add(name)
}

// Refer checks that a name is declared in one of the sets, after all files are read.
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

// IsOneOf reports whether a name is in valid, and records an error if not.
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
