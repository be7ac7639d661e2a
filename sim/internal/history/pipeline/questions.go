package pipeline

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// Blocked returns the result of a search that an error has ended after a question, or nil if there was no question.
func (s *Conclusion) Blocked() *explore.SessionResult {
	if len(s.Asker.Asked) == 0 {
		return nil
	}
	return s.withQuestions(&explore.SessionResult{})
}

// withQuestions adds the questions to the first report of a result. If nothing has run, that report is an empty one.
func (s *Conclusion) withQuestions(result *explore.SessionResult) *explore.SessionResult {
	if len(s.Asker.Asked) == 0 {
		return result
	}
	if len(result.Reports) == 0 {
		empty := s.NewReport(history.Creation(s.Subject.Operator, &s.Subject.Operator.Samples[0]))
		empty.Schedules, empty.Interrupted = finding.PhaseCounts{}, true
		result.Reports = []*finding.Report{empty}
	}
	result.Reports[0].Questions = s.Asker.Asked
	return result
}

func (s *Conclusion) questionSections() (all []render.Section) {
	for i := range s.Asker.Asked {
		all = append(all, render.QuestionSection(&s.Asker.Asked[i]))
	}
	return all
}
