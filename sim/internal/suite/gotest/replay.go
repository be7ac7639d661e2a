package gotest

import (
	"cmp"
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// describeNonFinding says what an argument of --replay is instead of a finding, and what to do.
func describeNonFinding(arg string) string {
	if traced, _ := plainrun.Find(arg); traced != nil { // a damaged record is of no use to show either
		return fmt.Sprintf("the trace %s of a plain run: vmreplay show %[1]s repeats its tests", arg)
	}
	if userfile.Exists(arg) {
		return fmt.Sprintf("that %q exists, but holds none: pass a file that --save has written, or use vmreplay run for a scenario", arg)
	}
	return fmt.Sprintf("%q neither in this module nor in the cache: repeat the search that reported it, or use vmreplay run for a scenario", arg)
}

// Replay builds the package of one finding, and replays that finding with the suite's own output. It first finishes
// an analysis that the search has not. o.Start, if it is set, replaces the finding's date.
func Replay(ctx context.Context, o Options, idOrFile string) (*summary.SearchSummary, error) {
	f, err := racefile.Find(idOrFile)
	if err != nil {
		return nil, err
	} else if f == nil {
		return nil, fmt.Errorf("--replay: expected the ID or the file of a suite's finding, found %s", describeNonFinding(idOrFile))
	}
	if o.Save && f.Race.Advice != "" {
		return nil, fmt.Errorf("--save: expected a finding, found the advice %s, which fails no run: add an assertion that objects to it, and search again", f.Race.ID)
	}
	s, release, err := launch.Open(ctx, f, o.Options)
	if err != nil {
		return nil, err
	}
	defer release()
	s.Start = cmp.Or(o.Start, s.Start)
	out, err := findings.Replay(ctx, &o.Judging, s, f, o.Seed, o.Streams)
	if err != nil {
		return nil, err
	}
	return summary.OfSearch(out), nil
}
