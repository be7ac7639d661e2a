package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

// Pos is where something stands in a file; lines and columns count from 1.
type Pos struct {
	File         string
	Line, Column int
}

func (p Pos) String() string { return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column) }

// An Error is one problem of one file.
type Error struct {
	Pos     Pos
	Message string
	Hint    string // the word that was probably meant, or empty
	Topic   string // what vmreplay explain tells more about, or empty
}

// Error is one line: file:line:column: message (did you mean "x"?)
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

// Errors are all problems that were found, sorted by position and each once.
type Errors []*Error

// Error is one line for each problem.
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

// OrNil sorts the problems and drops repetitions: a mapping that is read twice
// (through an alias, or by two scenarios of a tree) reports its problems twice.
func (e Errors) OrNil() error {
	if len(e) == 0 {
		return nil
	}
	slices.SortStableFunc(e, func(a, b *Error) int {
		return cmp.Or(ComparePos(a.Pos, b.Pos), cmp.Compare(a.Message, b.Message))
	})
	return slices.CompactFunc(e, func(a, b *Error) bool { return *a == *b })
}

// ComparePos orders positions as people read them.
func ComparePos(a, b Pos) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}

// maxErrors is how many problems of a scenario are told. Nobody reads more, and
// looking for near words in a large file full of unknown ones takes minutes.
const maxErrors = 100

func (s *Scope) report(e *Error) {
	if s.problems++; !s.Tired() {
		s.errs = append(s.errs, e)
	}
}

// Tired says that problems are only counted from now on.
func (s *Scope) Tired() bool { return s.problems > maxErrors }

// Errorf reports a problem.
func (s *Scope) Errorf(at Pos, format string, args ...any) {
	s.report(&Error{Pos: at, Message: fmt.Sprintf(format, args...)})
}

// maxListed is how many valid words an error spells out.
const maxListed = 16

// Unknown reports a name that is none of the valid ones, with the nearest of
// them, or with all if none is near and they are few.
func (s *Scope) Unknown(at Pos, what, got string, valid []string) {
	s.unknown(&Error{Pos: at}, what, got, valid)
}

// UnknownIn is Unknown for names that a topic of vmreplay explain lists.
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
		e.Message += ": there is none here"
	case len(valid) <= maxListed:
		e.Message += ": expected " + Either(valid)
	case what == "kind":
		e.Message += ": a custom resource needs its CustomResourceDefinition, by --crds PATH or by crds under given; one that a program defines is named under laterKinds"
	}
	s.report(e)
}

// NearestWord also takes a word for meant that differs in its capitals only.
func NearestWord(got string, valid []string) string {
	for _, word := range valid {
		if strings.EqualFold(word, got) {
			return word
		}
	}
	return nearest.Word(got, valid)
}

// Either is "a, b or c".
func Either(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}
