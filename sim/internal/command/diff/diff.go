// Package diff wires up "vmreplay diff". It runs written scenarios on two revisions, and has package compare search them.
package diff

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/compare"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

// DefaultBudget is the default number of schedules per scenario.
const DefaultBudget = campaign.QuickBudget

// A Change is the difference between the working tree and a revision of its repository.
type Change struct {
	*pipeline.Options
	Repository *revision.Repository
	Base       revision.Revision
	// Tree is the tree that the user has described, for example with a binding. If it is nil, the operator is discovered.
	Tree *project.Tree
}

// ProjectScenarios returns the files of the project's scenarios and saved findings.
func (c *Change) ProjectScenarios() (files []string, _ error) {
	dir := "."
	if c.Tree == nil {
		dir = cmp.Or(c.Dir, dir)
	}
	p, err := plan.Project(dir)
	if err != nil {
		return nil, err
	}
	for _, path := range plan.ScenariosOf(p, cmp.Or(c.Dir, checkout.Repository(), dir)) {
		if entries, err := os.ReadDir(path); err == nil && !slices.ContainsFunc(entries, isVisible) {
			continue
		}
		sources, err := packs.Simulator().Sources(path)
		if err != nil {
			return nil, err
		}
		for _, source := range sources {
			files = append(files, source.Path())
		}
	}
	return append(files, plan.SavedFindings(p)...), nil
}

func isVisible(e os.DirEntry) bool { return !strings.HasPrefix(e.Name(), ".") }

func nameOf(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

// Run runs the scenarios on both revisions, which no time limit ends, and then searches both until ctx ends.
func (c *Change) Run(ctx context.Context, scenarios []string) (*compare.Result, error) {
	if err := c.Cover.Check(); err != nil {
		return nil, err
	}
	c.OnNotice(notice.Notice{Topic: notice.Base, Text: c.Base.String()})
	if len(scenarios) == 0 {
		return c.search(ctx)
	}
	written, err := c.compareScenarios(ctx, scenarios)
	if err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return written.alone(), nil //nolint:nilerr // the command reports the interruption with the results so far
	}
	result, err := c.search(ctx)
	if err != nil { // the scenarios may run although no sample does
		result = written.alone()
		result.Unsaved, result.Summary.Remarks = err, append(result.Summary.Remarks, "the search could not run")
		return result, nil //nolint:nilerr // Unsaved fails the command after the scenarios are reported
	}
	written.addTo(result)
	return result, nil
}

func (c *Change) search(ctx context.Context) (*compare.Result, error) {
	both, err := compare.Open(ctx, c.Options, c.Repository, c.Base)
	if err != nil {
		return nil, err
	}
	if err := both.Search(); err != nil && ctx.Err() == nil { // a signal may have killed a build, which is not an error
		return nil, errors.Join(err, both.Close())
	}
	result := both.Conclude()
	result.Unsaved = errors.Join(result.Unsaved, both.Close())
	return result, nil
}
