package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// Pos is a position in a file. Lines and columns start at 1.
type Pos struct {
	File         string
	Line, Column int
}

func (p Pos) String() string { return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column) }

// An Error is one problem in a file.
type Error struct {
	Pos     Pos
	Message string
	Hint    string // the word that was probably meant, or empty
	Topic   string // a related topic of vmreplay explain, or empty
}

// Error returns one line: file:line:column: message (did you mean "x"?)
func (e *Error) Error() string {
	line := e.Pos.String() + ": " + e.Message
	if e.Hint != "" {
		line += fmt.Sprintf(" (did you mean %q?)", e.Hint)
	}
	if e.Topic != "" {
		line += "; see vmreplay explain " + e.Topic
	}
	return line
}

// Errors is a list of distinct problems, sorted by position.
type Errors []*Error

// Error returns one line for each problem.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, err := range e {
		lines[i] = err.Error()
	}
	return strings.Join(lines, "\n")
}

// Unwrap lets errors.As find the first problem.
func (e Errors) Unwrap() []error {
	all := make([]error, len(e))
	for i, err := range e {
		all[i] = err
	}
	return all
}

// OrNil sorts the problems, removes duplicates, and returns nil if there are none. Duplicates arise
// when a mapping is read twice, through a YAML alias or by two scenarios that share a fixture.
func (e Errors) OrNil() error {
	if len(e) == 0 {
		return nil
	}
	slices.SortStableFunc(e, func(a, b *Error) int {
		return cmp.Or(ComparePos(a.Pos, b.Pos), cmp.Compare(a.Message, b.Message))
	})
	return slices.CompactFunc(e, func(a, b *Error) bool { return *a == *b })
}

// ComparePos orders positions by file, line and column.
func ComparePos(a, b Pos) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}

// maxErrors limits the problems reported for one scenario. More would not be read, and computing
// suggestions for a large file of unknown names takes minutes.
const maxErrors = 100

func (s *Scope) report(e *Error) {
	if s.problems++; !s.Tired() {
		s.nameFalseSpace(e)
		s.errs = append(s.errs, e)
	}
}

// Tired reports whether the error limit is exceeded, so that further problems are only counted.
func (s *Scope) Tired() bool { return s.problems > maxErrors }

// Errorf reports a problem.
func (s *Scope) Errorf(at Pos, format string, args ...any) {
	s.report(&Error{Pos: at, Message: fmt.Sprintf(format, args...)})
}

// maxListed is the largest number of valid words that an error lists.
const maxListed = 16

// Unknown reports a name that is not in valid. It suggests the closest valid name, or lists them
// all if none is close and there are few.
func (s *Scope) Unknown(at Pos, what, got string, valid []string) {
	s.unknown(&Error{Pos: at}, what, got, valid)
}

// UnknownIn is like Unknown, and also refers to a topic of vmreplay explain that lists the valid
// names.
func (s *Scope) UnknownIn(topic string, name Name, what string, valid []string) {
	s.unknown(&Error{Pos: name.Pos, Topic: topic}, what, name.Text, valid)
}

// unknown completes and reports the error of Unknown.
func (s *Scope) unknown(e *Error, what, got string, valid []string) {
	if s.Tired() {
		s.problems++
		return
	}
	valid = slices.Compact(slices.Sorted(slices.Values(valid)))
	e.Message, e.Hint = fmt.Sprintf("unknown %s %q", what, got), NearestWord(got, valid)
	switch {
	case e.Hint != "":
	case len(valid) == 0:
		e.Message += ": none is defined"
	case len(valid) <= maxListed:
		e.Message += ": expected " + Either(valid)
	case what == "kind":
		e.Message += ": for a custom resource, add its CRD with --crds PATH or given.crds; if a program creates the CRD, list the kind under given.laterKinds"
	}
	s.report(e)
}

// NearestWord is like nearest.Word, but prefers a word that differs only in case.
func NearestWord(got string, valid []string) string {
	for _, word := range valid {
		if strings.EqualFold(word, got) {
			return word
		}
	}
	return nearest.Word(got, valid)
}

// Either joins words as "a, b or c".
func Either(words []string) string { return abridge.Enumerate(words, "or") }
