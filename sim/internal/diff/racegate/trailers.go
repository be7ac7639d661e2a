package racegate

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
)

// acceptTrailers adds the findings that the change's commit messages accept to the baseline.
func (g *gate) acceptTrailers(ctx context.Context) error {
	warn := func(text string) { console.Say(g.options.Stderr, text) }
	accepted, err := finding.Accepted(ctx, nil, g.change.repository, g.change.base.Revision, warn)
	g.options.Baseline = slices.Concat(g.options.Baseline, accepted)
	return err
}
