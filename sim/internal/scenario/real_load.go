package scenario

import (
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/project"
)

// RealTrees returns the trees of --real, or nil without that flag. It leaves their warnings to Plan.
func RealTrees(s *Selection) ([]project.Tree, error) {
	if len(s.Trees.Real) == 0 {
		return nil, nil
	}
	quiet := s.Trees
	quiet.Warnings = nil
	return quiet.realTrees()
}

// LoadAsPlanned loads scenarios as Plan does, so the trees of --real replace their fakes. It opens no tree.
func LoadAsPlanned(s *Selection, paths ...string) ([]*run.Story, error) {
	trees, err := RealTrees(s)
	if err != nil {
		return nil, err
	}
	m, err := s.Simulator()
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if m, err = m.WithReal(t.Plays, t.Objects...); err != nil {
			return nil, err
		}
	}
	return s.Deprecations.Load(m, paths...)
}
