package flake

import (
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
)

// goal returns the report's failure as the search takes it. A mere name shows no timeout, and any test has one if an
// operation is slow enough.
func (s *flakeSearch) goal(tests []string) *races.ReportedFailure {
	g := &races.ReportedFailure{Tests: tests, Matches: s.matches, IsAtLine: s.isAtLine}
	if len(s.assertions) > 0 || s.choice.Loose.HasMessage() {
		g.ShowsTimeout = s.showsTimeout
	}
	return g
}

// matches reports whether a failure of the test is the log's.
func (s *flakeSearch) matches(f *wire.FailedAssertion) bool {
	if s.choice.Loose.HasMessage() {
		return s.choice.Loose.Has(f.Message)
	}
	if f.DataRace != nil {
		takesAnyFailure := s.choice.DataRaces == nil && len(s.assertions) == 0
		return s.choice.HasDataRace(f.DataRace) || takesAnyFailure
	}
	if s.choice.DataRaces != nil && len(s.assertions) == 0 {
		return false
	}
	places := s.placesOf(append([]wire.StackLine{f.Place}, f.Stack...))
	if f.IsCrash || f.IsHang() { // the log has the frames of deferred functions too, or those of all goroutines
		places = nil
	}
	timesOutToo := s.choice.TimedOut && places == nil && !f.IsCrash
	return len(s.assertions) == 0 || timesOutToo ||
		slices.ContainsFunc(s.assertions, func(a *testlog.Assertion) bool { return a.Matches(f.Message, places) })
}

// showsTimeout implements races.ReportedFailure.ShowsTimeout. One line may fail in several ways, so the message decides.
func (s *flakeSearch) showsTimeout(f *wire.FailedAssertion) bool {
	return s.choice.Loose.ShowsTimeout(f.Message) ||
		slices.ContainsFunc(s.assertions, func(a *testlog.Assertion) bool { return a.ShowsTimeout(f.Message) })
}

func (s *flakeSearch) isAtLine(stack []wire.StackLine) bool {
	places := s.placesOf(stack)
	return slices.ContainsFunc(s.assertions, func(a *testlog.Assertion) bool { return a.IsAmong(places) })
}

// placesOf returns the lines of a stack, relative to the checkout.
func (s *flakeSearch) placesOf(stack []wire.StackLine) (places []testlog.LogPlace) {
	for _, frame := range stack {
		if frame.File != "" {
			places = append(places, testlog.LogPlace{File: path.Join(s.choice.Module, frame.File), Line: frame.Line})
		}
	}
	return places
}
