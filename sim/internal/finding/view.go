package finding

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// unpatched is the variant of a source tree without patches.
const unpatched = "none"

// Quote copies the marked source line of a finding into it, so that a saved report shows the code that ran.
func (r *Report) Quote(f *Finding) {
	m := r.mark(f)
	file, line, function := r.sourceFile(m.File), m.Line, m.Function
	if m.File == "" {
		at := f.positions()
		if len(at) == 0 {
			return
		}
		var l render.Location
		l, function = r.locate(at[0])
		file, line = l.File, l.Line
	}
	f.Account.Source = render.Quote(file, line, function)
	if r.Module != "" && r.Variant != unpatched { // the files on disk lack the patches
		f.Account.Source.Lines = nil
	}
}

// sourceFile returns the path of a source position's file. That is relative to the module, or to a module above
// it in the same repository, whose code a nested module builds.
func (r *Report) sourceFile(file string) string {
	own := filepath.Join(r.Module, file)
	if r.Module == "" || file == "" {
		return own
	}
	root := render.RepositoryRoot(r.Module)
	for dir := r.Module; ; dir = filepath.Join(dir, "..") {
		if _, err := os.Stat(filepath.Join(dir, file)); err == nil {
			return filepath.Join(dir, file)
		}
		if abs, err := filepath.Abs(dir); err != nil || len(abs) <= len(root) {
			return own
		}
	}
}

// mark returns the source line to show for a finding, or the zero Mark. The branches of a built-in
// controller are not traced, so the mark for a write that it skips would be the write itself. The first
// place of Code is then closer to the wrong decision.
func (r *Report) mark(f *Finding) cause.Mark {
	if r.Module == "" && f.Marked.Act == cause.Skips && len(f.positions()) > 0 {
		return cause.Mark{}
	}
	return f.Marked
}

// trigger returns the user's actions and the faults of a finding.
func (f *Finding) trigger() []string {
	actions := len(f.Narrative) - len(f.Schedule)
	if len(f.Account.Faults) == 0 || actions < 0 {
		return f.Narrative
	}
	return slices.Concat(f.Narrative[:actions], f.Account.Faults)
}

// SearchCommand returns the command that finds a finding of a report again.
func (r *Report) SearchCommand(f *Finding) string {
	if f.Account.Search != "" {
		return f.Account.Search
	}
	flags := ""
	if r.IsBoundStrict || r.Bound != DefaultBound.String() {
		flags = " --bound " + r.Bound
	}
	if len(f.FormerIDs) > 0 {
		flags += " --by-mistake"
	}
	return fmt.Sprintf("vmreplay explore %s --variant %s --seed %d --budget %d --depth %d%s%s", shellword.Quote(r.Path), r.Variant, r.Seed, r.BudgetFor(f), r.Depth, flags, r.Flags)
}

// portableReplay returns a command that replays a finding in any checkout of the same code, which lacks
// the files that the search has saved.
func (r *Report) portableReplay(f *Finding) string {
	if f.Replay != "" && f.Account.Search == "" { // the file is part of the repository
		return f.Replay
	}
	return r.SearchCommand(f) + "; " + render.ReplayByID(f.ID)
}

// SavedName returns the name of the finding's saved scenario, which ends with its ID.
func (r *Report) SavedName(f *Finding) string {
	return fmt.Sprintf("%s-%s-%s-%s", r.Scenario, r.Variant, ids.ForFiles(f.Cause.Check), f.ID)
}
