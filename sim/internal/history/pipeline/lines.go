package pipeline

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// A FileSpan is some lines of a file, whose path is relative to the module.
type FileSpan struct {
	File string
	revision.Span
}

// ChangedLines returns the added lines with statements that ran, and those with statements that did not.
func ChangedLines(r *coverage.Measurement, module string, added revision.Lines) (ran, never []FileSpan) {
	extend := func(spans []FileSpan, file string, line int) []FileSpan {
		if n := len(spans) - 1; n >= 0 && spans[n].File == file && spans[n].Last == line-1 {
			spans[n].Last = line
			return spans
		}
		return append(spans, FileSpan{file, revision.Span{First: line, Last: line}})
	}
	for _, f := range r.Files {
		for _, span := range added[filepath.Join(module, f.Path)] {
			for line := span.First; line <= span.Last; line++ {
				i := slices.IndexFunc(f.Blocks, func(b coverage.CoveredBlock) bool {
					return b.Statements > 0 && b.StartLine <= line && line <= b.EndLine
				})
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
