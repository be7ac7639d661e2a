package scenariofiles

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// RealTrees returns the trees of --real and those of the real neighbours.
func RealTrees(s *Selection) ([]project.Tree, error) {
	trees, err := s.Trees.quiet().realTrees()
	if err != nil {
		return nil, err
	}
	checkouts, err := s.Trees.RealChoice().neighbours()
	for _, c := range checkouts {
		trees = append(trees, project.Tree{Name: c.Name(), Config: c.Config})
	}
	return trees, err
}

// quiet returns a copy of t that leaves the warnings to Plan.
func (t *Trees) quiet() *Trees {
	quiet := *t
	quiet.Warnings = nil
	return &quiet
}

// LoadAsPlanned loads scenarios as Plan does, so the trees of --real replace their fakes. It opens no tree.
func LoadAsPlanned(s *Selection, paths ...string) ([]*run.LoadedScenario, error) {
	trees, err := s.Trees.quiet().realTrees()
	if err != nil {
		return nil, err
	}
	return s.loadWith(trees, paths)
}
