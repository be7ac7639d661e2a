package try

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
)

// OpenBundle unpacks Dir if it is a bundle, and makes it the operator's folder in there. The flags with which the
// bundle was built replace those that are not set. The caller must call release.
func (o *Options) OpenBundle() (release func(), _ error) {
	if info, err := os.Stat(o.Dir); err != nil || !info.Mode().IsRegular() { // Run reports a missing folder
		return func() {}, nil //nolint:nilerr // see above
	}
	if o.Write {
		return nil, errors.New("--write: expected a checkout to write to, found a bundle")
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

// announceRebuild tells the user if the operator is in a bundle of another version.
func (s *session) announceRebuild() {
	if b := bundle.Containing(s.operator.Dir); b != nil && !b.Prebuilt() {
		s.notify(Repository, "from a bundle of vmreplay "+b.Version+", whose programs are built again from its sources",
			"the go command needs the operator's dependencies for that; vmreplay bundle in the checkout writes a bundle that needs no Go")
	}
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// choice returns the flags with which the user has corrected discovery.
func (o *Options) choice() bundle.Choice {
	c := &o.Choice
	return bundle.Choice{Main: c.Main, Deployment: c.Deployment, Installation: c.Installation, RBAC: strings.TrimPrefix(o.RBAC, RBACAuto), Kinds: c.Kinds, Args: c.Args}
}

// adoptChoice sets those of the flags that the user has not set.
func (o *Options) adoptChoice(other *bundle.Choice) {
	c := &o.Choice
	c.Main, c.Deployment, c.Installation = cmp.Or(c.Main, other.Main), cmp.Or(c.Deployment, other.Deployment), cmp.Or(c.Installation, other.Installation)
	o.RBAC = cmp.Or(o.choice().RBAC, other.RBAC, RBACAuto)
	if len(c.Kinds) == 0 {
		c.Kinds = other.Kinds
	}
	if len(c.Args) == 0 {
		c.Args = other.Args
	}
}

// bundledRelease is upgradeSource for an operator in a bundle.
func (s *session) bundledRelease(b *bundle.Bundle) (*revision.Repository, revision.Revision, error) {
	r := b.Release
	if from := s.Upgrade.From; from != "" && (r == nil || from != r.Name) {
		return nil, revision.Revision{}, fmt.Errorf("--upgrade-from: expected the revision that the bundle has, found %s: pass it to vmreplay bundle", from)
	}
	switch {
	case r == nil:
		return nil, revision.Revision{}, nil
	case r.Problem != "":
		s.findings.blocked = true
		s.notifyf(Skipped, "the upgrade: %s", r.Problem)
		return nil, revision.Revision{}, nil
	}
	return revision.Exported(r.Of, r.Dir), r.Revision, nil
}
