package try

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A focus limits the search for faults to the scenarios that run changed functions. Its zero value limits nothing.
type focus struct {
	changed revision.Lines
	// misses holds the scenarios whose run without faults enters no changed function.
	misses map[*workload.Scenario]bool
}

// noteFocus records whether the run of a scenario without faults is out of focus. None is while some changed function has
// never run, because a fault in any scenario may lead there.
func (s *session) noteFocus(sc *workload.Scenario, r *sim.Result) {
	if len(s.focus.changed) == 0 {
		return
	}
	module := s.module()
	functions, elsewhere := s.sourceCode().Functions(func(path string, first, last int) bool {
		return s.focus.changed.Touches(filepath.Join(module, path), first, last)
	})
	for id := range functions {
		elsewhere = elsewhere || !s.coverage.ran[id]
	}
	if s.focus.misses == nil {
		s.focus.misses = map[*workload.Scenario]bool{}
	}
	s.focus.misses[sc] = len(functions) > 0 && !elsewhere && !slices.ContainsFunc(r.Blocks, func(id uint64) bool { return functions[id] })
}

// A fileSpan is some lines of a file, whose path is relative to the module.
type fileSpan struct {
	file string
	revision.Span
}

// changedLines returns the added lines with statements that ran, and those with statements that did not.
func changedLines(r *coverage.Report, module string, added revision.Lines) (ran, never []fileSpan) {
	extend := func(spans []fileSpan, file string, line int) []fileSpan {
		if n := len(spans) - 1; n >= 0 && spans[n].file == file && spans[n].Last == line-1 {
			spans[n].Last = line
			return spans
		}
		return append(spans, fileSpan{file, revision.Span{First: line, Last: line}})
	}
	for _, f := range r.Files {
		for _, span := range added[filepath.Join(module, f.Path)] {
			for line := span.First; line <= span.Last; line++ {
				i := slices.IndexFunc(f.Blocks, func(b coverage.Block) bool { return b.Statements > 0 && b.StartLine <= line && line <= b.EndLine })
				switch {
				case i < 0:
				case f.Blocks[i].Covered:
					ran = extend(ran, f.Path, line)
				default:
					never = extend(never, f.Path, line)
				}
			}
		}
	}
	return ran, never
}
