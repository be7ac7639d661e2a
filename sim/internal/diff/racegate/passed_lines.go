package racegate

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// maxPassedLines is how many changed places a finding names.
const maxPassedLines = 5

// nameChangedLines tells each new finding of a suite which changed lines its failing run has passed. The line that a finding marks
// is often an old one, and the reader still has to find the edit that has made it wrong.
//
// The search has no binary with counters, because a finding has to replay on the ordinary one. A remark is only an aid, so a
// failure of that build or of its run costs the remark, and not the verdict.
func (g *gate) nameChangedLines(ctx context.Context, s *gatedSuite) {
	added := slices.DeleteFunc(slices.Clone(s.report.Races), func(race *races.Race) bool { return !s.isNew(race) })
	if len(added) == 0 {
		return
	}
	counted := g.withCounters(ctx, s)
	defer counted.close()
	for _, race := range added {
		var clauses []string
		if passed := g.passedLines(ctx, counted.suite, race, s.functions); passed != "" {
			clauses = append(clauses, "the failing run passes the change at "+passed)
		}
		if slices.Contains(g.change.files, userfile.RealPath(s.sharedInput)) { // an ignored file only may have changed
			clauses = append(clauses, "the change edits "+s.sharedInput+", on which any test may depend")
		}
		s.collector.Remark(race.ID, strings.Join(clauses, "; "))
	}
}

// A countedSuite is a suite that counts the blocks of the changed files. Its suite is nil if there is no such build.
type countedSuite struct {
	suite *suite.BuiltSuite
	close func()
}

func (g *gate) withCounters(ctx context.Context, s *gatedSuite) countedSuite {
	files := map[string][]byte{}
	for _, f := range s.functions {
		path := s.head.Module.Absolute(f.File)
		if f.Versions[coverage.Head] != nil && files[path] == nil {
			text, _ := os.ReadFile(path) // the suite has just been built from it
			files[path] = instrument.Traced(text, f.File, copies.InStandardLibrary("agent/tracing"))
		}
	}
	if len(files) > 0 {
		variant, release, err := launch.BuildVariant(ctx, s.head, launch.SuiteVariant{Dir: s.head.Dir, Files: files}, g.options.Options)
		if err == nil {
			return countedSuite{variant, release}
		}
	}
	return countedSuite{close: func() {}}
}

// passedLines replays a race on a suite with counters, and lists the changed lines that the run has passed. It returns "" unless
// the race's test fails again.
func (g *gate) passedLines(ctx context.Context, counted *suite.BuiltSuite, race *races.Race, functions []*coverage.ChangedFunction) string {
	if counted == nil {
		return ""
	}
	r, err := g.run(ctx, counted, counted.Case(race.Schedule.Seed, race.Schedule.Plan()))
	if err != nil || !runquery.FailsIn(r, race.Test.Name) {
		return ""
	}
	ran := coverage.BlockSet{}
	for _, test := range r.Tests {
		ran.Add(test.Blocks)
	}
	var places []string
	for _, f := range functions {
		if f.Versions[coverage.Head] != nil && f.Entered(ran) {
			places = append(places, placesIn(f, ran)...)
		}
	}
	if more := len(places) - maxPassedLines; more > 0 {
		places = append(places[:maxPassedLines], fmt.Sprintf("%d more places", more))
	}
	return strings.Join(places, ", ")
}

// placesIn returns the first changed line of each block of a function that has run. If the change has only removed lines from
// the function, it names the function.
func placesIn(f *coverage.ChangedFunction, ran coverage.BlockSet) (places []string) {
	onlyRemoves := true
	for _, block := range f.Blocks {
		if block.Side != coverage.Head || len(block.Lines) == 0 {
			continue
		}
		onlyRemoves = false
		if ran[block.ID] {
			places = append(places, fmt.Sprintf("%s:%d", f.File, block.Lines[0]))
		}
	}
	if onlyRemoves {
		return []string{fmt.Sprintf("%s:%d (%s has lost lines)", f.File, f.Line, f.Name)}
	}
	return places
}
