package try

import (
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// maxStubRounds is how often an operator that got empty answers may ask for more.
const maxStubRounds = 4

// tryEmptyAnswers runs a sample again with an empty answer from every external system that did
// not respond. The stubs stay if the sample gets further with them.
func (s *session) tryEmptyAnswers(sc *workload.Scenario, first attempt) (attempt, error) {
	before, last := s.operator.Stubs, first
	var assumed []sim.Advice
	for round := 0; round < maxStubRounds && !last.healthy(); round++ {
		stubbed := diagnose.AddStubs(s.operator, last.advice)
		if len(stubbed) == 0 {
			break
		}
		assumed = append(assumed, stubbed...)
		next, err := s.attempt(sc)
		if err != nil {
			return first, err
		}
		last = next
	}
	if !last.healthier(&first) {
		s.operator.Stubs = before
		return first, nil
	}
	for _, a := range assumed {
		s.notifyf(Assumed, "an empty answer, with which the %s gets further, because %s", sc.Sample.GetKind(), s.adviceText(a))
	}
	return last, nil
}

func (a *attempt) healthy() bool { return a.failed == 0 && a.trouble == nil }

// healthier reports whether a ran, and has fewer problems than b.
func (a *attempt) healthier(b *attempt) bool {
	return a.steps > 0 && (a.failed < b.failed || a.failed == b.failed && a.trouble == nil && b.trouble != nil)
}
