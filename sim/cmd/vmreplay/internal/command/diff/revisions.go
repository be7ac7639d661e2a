package diff

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// revisions holds what all parts of a command share: the one copy of the base, and the operator of each revision.
type revisions struct {
	files *revision.Copy
	// operator is nil if the user has described the tree, or if the working tree has no operator that discovery can find.
	operator *diff.OperatorPair
	// unusable says why the operator of some revision cannot be discovered or built. Specs can still run then.
	unusable error
	closers  []func()
}

func (c *WorkingChange) copyBase(ctx context.Context) (err error) {
	if c.files, err = c.Repository.Copy(ctx, c.Base); err != nil {
		return err
	}
	c.closers = append(c.closers, c.files.Remove)
	return nil
}

// open copies the base, and discovers the operator in both revisions unless the user has described the tree.
func (c *WorkingChange) open(ctx context.Context, o *pipeline.Options) error {
	if err := c.copyBase(ctx); err != nil {
		return err
	}
	if c.Tree != nil {
		return nil
	}
	if c.operator, c.unusable = diff.Open(ctx, o); c.unusable == nil {
		c.closers, c.unusable = append(c.closers, c.operator.Close), c.operator.OpenBase(c.files)
	} else if len(o.ChoiceArgs()) > 0 { // one of the user's flags may be wrong
		return c.unusable
	}
	return nil
}

// openQuietly is open for a command that only runs scenarios, whatever their kinds.
func (c *WorkingChange) openQuietly(ctx context.Context) error {
	o := *c.Options
	o.OnNotice, o.Choice.Kinds = nil, nil
	if err := c.open(ctx, &o); err != nil {
		return err
	}
	return c.unusable
}

// Close ends the processes of both revisions, and removes their files. The cases of a result can run until then.
func (c *WorkingChange) Close() {
	for _, release := range slices.Backward(c.closers) {
		release()
	}
	c.closers = nil
}

// newSheet maps the change to the code of the operator's module.
func (c *WorkingChange) newSheet(ctx context.Context) (*effect.Sheet, error) {
	dir := cmp.Or(c.Dir, ".")
	if c.Tree != nil {
		dir = filepath.Join(c.Tree.Tree.Dir, c.Tree.Tree.Package)
	} else if c.operator != nil {
		dir = c.operator.Head.Subject.Module()
	}
	dir = userfile.RealPath(userfile.Absolute(dir)) // git has resolved the links in the paths of the changed files
	module := source.ModuleOf(dir)
	if module == "" && c.unusable != nil {
		return nil, c.unusable
	}
	code, err := coverage.ReadChange(ctx, c.files, cmp.Or(module, dir))
	if err != nil {
		return nil, err
	}
	sheet := effect.NewSheet(code)
	if c.operator != nil {
		sheet.Waivers = c.operator.Head.Subject.Project.Ignore
	}
	return sheet, nil
}
