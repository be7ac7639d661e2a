package runquery

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// ActivityAt names the work of the code under test that a goroutine does at a place: the function whose go statement has started
// that goroutine, or else the outermost function that it runs, such as a Reconcile. All points of one goroutine thus have one name,
// and so have several goroutines with the same work. The result is "" if the goroutine runs only tests and libraries.
func ActivityAt(m suite.Module, p *wire.SyncPlace) string {
	lines := p.Stack
	isCreatedInModule := filepath.IsLocal(p.Creator.File) && userfile.Exists(m.Absolute(p.Creator.File)) // with -trimpath, all files look local
	if isCreatedInModule {
		lines = slices.Concat(lines, m.OwnLines([]wire.StackLine{p.Creator}))
	}
	for _, line := range slices.Backward(lines) {
		if !line.InTestFile() {
			return path.Base(path.Dir(line.File)) + "." + naming.DeclaredFunction(line)
		}
	}
	return ""
}

// StalledActivities returns the sorted results of ActivityAt for some stalls.
func StalledActivities(m suite.Module, stalls []wire.AppliedStall) (names []string) {
	for i := range stalls {
		if name := ActivityAt(m, &stalls[i].SyncPlace); name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// StallsIn returns the stalls of all tests of a run.
func StallsIn(r *suite.SuiteResult) (all []wire.AppliedStall) {
	for _, t := range r.Tests {
		all = append(all, t.Stalls...)
	}
	return all
}
