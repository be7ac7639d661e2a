package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A preview of a scenario is the first phase of its quick search, the batches of faults. These few schedules show
// most mistakes, so a long round previews several scenarios before it finishes the search of any.

// preview calls step. If enabled is set, the searches that it starts are previews.
func (s *session) preview(enabled bool, step func() error) error {
	s.searcher.Options.BatchesOnly = enabled
	defer func() { s.searcher.Options.BatchesOnly = false }()
	return step()
}

// finishPreviews gives the previewed scenarios the rest of their quick search.
func (s *session) finishPreviews() error {
	waiting := s.history.previewed
	s.history.previewed = nil
	return s.searchGenerated(min(s.budget, quickBudget), waiting...)
}

// previewPlain previews the plain scenarios whose checks can be trusted, and runs those of the others that only create
// the same objects in another order.
func (s *session) previewPlain(plain, others []*workload.Scenario) error {
	trusted := slices.DeleteFunc(slices.Clone(plain), func(sc *workload.Scenario) bool {
		return s.distrusted[sc.Sample] || s.idle[sc.Sample] || sc.Sample.Base != nil
	})
	err := s.preview(true, func() error { return s.searchGenerated(min(s.budget, quickBudget), trusted...) })
	s.history.previewed = nil // searchPlain finishes them, and may have to learn their checks again
	for _, sc := range others {
		if err == nil && sc.SampleFirst && slices.Contains(trusted, sc.Like) && !s.leftOut(sc) {
			sc.Checks = sc.Like.Checks
			_, err = s.runFaultFree(sc, once)
		}
	}
	return err
}

func (s *session) previewLeads() error {
	return s.preview(true, func() error { return s.searchLeads(earlyLeads) })
}

// onlyIf calls step if the condition holds.
func onlyIf(so bool, step func() error) error {
	if !so {
		return nil
	}
	return step()
}
