package diff

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// FileLines are the lines First to Last of a file, whose path is absolute or relative to the working directory.
type FileLines struct {
	File string
	revision.Span
}

// NeverRan returns the changed lines of the working tree that no run has executed.
func (r *DiffResult) NeverRan() (all []FileLines) {
	for _, f := range r.Sheet.Report().Functions {
		for _, u := range slices.DeleteFunc(f.Untested, func(u effect.Untested) bool { return u.Deleted }) {
			for _, span := range u.Spans() {
				all = append(all, FileLines{userfile.Relative(filepath.Join(r.Sheet.Code.Modules[coverage.Head], u.File)), span})
			}
		}
	}
	return all
}
