package testscope

import "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"

// GoTest names the innermost unfinished Go test that has started the caller. It returns "" if there is none, and if tests
// cannot overlap.
func (s *TestScopes) GoTest() string {
	if !s.MayOverlap {
		return ""
	}
	for test := s.All[*TestOfGoroutine()]; test != nil; test = s.All[test.outer] {
		if test.Kind == wire.GoTest && !test.HasEnded {
			return test.Name
		}
	}
	return ""
}

// Failing returns the scope, which may be nil, of the test that the caller fails, and the name for wire.GuestEvent.Test.
func (s *TestScopes) Failing(call FailedCall) (*StartedTest, string) {
	current := s.Current()
	if !s.MayOverlap {
		return current, ""
	}
	name := call.TestFor(s.GoTest())
	named := s.Unfinished[wire.Test{Kind: wire.GoTest, Name: name}]
	if named == nil {
		return current, name
	}
	isSpecOfNamed := current != nil && current.Kind != wire.GoTest && s.All[current.outer] == named
	if isSpecOfNamed {
		return current, name
	}
	return named, name
}

// activate makes a running test the last one, for which shared goroutines work: a server answers the test that has just run.
func (s *TestScopes) activate(i int) {
	test := s.Running[i]
	copy(s.Running[i:], s.Running[i+1:])
	s.Running[len(s.Running)-1] = test
}
