package gotest

import (
	"cmp"
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
)

// Replay builds the package of one finding, and replays that finding with the suite's own output. It first finishes
// an analysis that the search has not. o.Start, if it is set, replaces the finding's date.
func Replay(ctx context.Context, o Options, f *racefile.RaceFile) (*summary.SearchText, error) {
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
