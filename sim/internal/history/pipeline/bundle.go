package pipeline

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
)

// OpenBundle unpacks Dir if it is a bundle, and makes it the operator's folder in there. The flags with which the
// bundle was built replace those that are not set. The caller must call release.
func (o *Options) OpenBundle() (release func(), _ error) {
	if info, err := os.Stat(o.Dir); err != nil || !info.Mode().IsRegular() { // Open reports a missing folder
		return func() {}, nil //nolint:nilerr // see above
	}
	if o.Write {
		return nil, errors.New("--write: expected a checkout to write to, found a bundle")
	}
	if o.Search.Saves {
		return nil, errors.New("--save: expected a checkout to write to, found a bundle: name a folder with --out instead")
	}
	b, release, err := bundle.Open(o.Dir)
	if err != nil {
		return nil, err
	}
	o.Dir = b.Operator
	o.adoptChoice(&b.Choice)
	if path := o.Search.Baseline; filepath.IsLocal(path) && !o.Search.UpdateBaseline && !isFile(path) && isFile(filepath.Join(o.Dir, path)) {
		o.Search.Baseline = filepath.Join(o.Dir, path)
	}
	return release, nil
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// BundleChoice returns the flags with which the user has corrected discovery.
func (o *Options) BundleChoice() bundle.Overrides {
	c := &o.Choice
	return bundle.Overrides{Main: c.Main, Deployment: c.Deployment, Installation: c.Installation, RBAC: strings.TrimPrefix(o.RBAC, setup.RBACAuto), Kinds: c.Kinds, Args: c.Args}
}

// adoptChoice sets those of the flags that the user has not set.
func (o *Options) adoptChoice(other *bundle.Overrides) {
	c := &o.Choice
	c.Main, c.Deployment, c.Installation = cmp.Or(c.Main, other.Main), cmp.Or(c.Deployment, other.Deployment), cmp.Or(c.Installation, other.Installation)
	o.RBAC = cmp.Or(o.BundleChoice().RBAC, other.RBAC, setup.RBACAuto)
	if len(c.Kinds) == 0 {
		c.Kinds = other.Kinds
	}
	if len(c.Args) == 0 {
		c.Args = other.Args
	}
}
