package pipeline

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
)

// tested returns the section that says how much the search has tested, such as "412 runs; 171 of 180 fields changed; 14 of
// 15 writes of the creation got a fault".
func (s *Conclusion) tested() render.Section {
	parts := []string{render.Plural(s.loop.Runs, "run")}
	if fields, changed := s.fields(); fields > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s changed", changed, render.Plural(fields, "field")))
	}
	if faulted, all := s.searcher.Writes((*history.Scenario).OnlyCreates); all > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s of the creation got a fault", faulted, render.Plural(all, "write")))
	}
	section := render.Section{Label: "tested", Text: strings.Join(parts, "; ")}
	if faulted, all := s.searcher.Writes(func(sc *history.Scenario) bool { return !sc.OnlyCreates() }); all > 0 {
		section.Details = []string{fmt.Sprintf("%d of %s of the other searched scenarios got a fault", faulted, render.Plural(all, "write"))}
	}
	return section
}

// endedEarly reports that the time was up before any field was changed, or before each write of the creation had a fault.
func (s *Conclusion) endedEarly() bool {
	fields, changed := s.fields()
	faulted, writes := s.searcher.Writes((*history.Scenario).OnlyCreates)
	return s.Clock.Expired && (fields > 0 && changed == 0 || faulted < writes)
}

func (s *Conclusion) fields() (all, changed int) {
	for _, k := range s.Covered().Kinds {
		all, changed = all+k.Fields, changed+k.FieldsTried
	}
	return all, changed
}
