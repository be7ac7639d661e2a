// Package diff wires up "vmreplay diff". Package compare does the work.
package diff

import (
	"context"
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/compare"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
)

// DefaultBudget is the default number of schedules per scenario.
const DefaultBudget = campaign.QuickBudget

// Run compares the operator in the working tree with a revision of its repository, until ctx ends.
func Run(ctx context.Context, o *pipeline.Options, repository *revision.Repository, rev revision.Revision) (*compare.Result, error) {
	if err := o.Cover.Check(); err != nil {
		return nil, err
	}
	o.OnNotice(notice.Notice{Topic: notice.Base, Text: rev.String()})
	c, err := compare.Open(ctx, o, repository, rev)
	if err != nil {
		return nil, err
	}
	if err := c.Search(); err != nil && ctx.Err() == nil { // a signal may have killed a build, which is not an error
		return nil, errors.Join(err, c.Close())
	}
	result := c.Conclude()
	result.Unsaved = errors.Join(result.Unsaved, c.Close())
	return result, nil
}
