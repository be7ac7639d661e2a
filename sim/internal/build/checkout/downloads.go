package checkout

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// Download fetches the modules that some patch sets of a subject need, and those of the other trees that run some
// controllers. It compiles nothing, so a refused module is reported before the minutes that the other builds take.
func Download(s *Subject, sets []Set, controllers []scenario.Controller) error {
	for _, set := range sets {
		if err := downloadSet(s, set); err != nil {
			return err
		}
	}
	for _, c := range controllers {
		other, name := s.treeOf(c, None)
		set, err := parseSet(other.Patches, name)
		if other == s || err != nil { // the build reports an unknown set
			continue
		}
		if err := downloadSet(other, set); err != nil {
			return fmt.Errorf("the tree of %s: %w", c.Name, err)
		}
	}
	return nil
}

func downloadSet(s *Subject, set Set) error {
	isBuilt := s.binaries == nil || s.remotes[set.Name] != nil
	if isBuilt {
		return nil
	}
	changes, err := s.changesOf(set)
	if err == nil {
		err = s.binaries.Download(changes)
	}
	if err != nil {
		return build.NewCompileError(fmt.Errorf("patch set %s: %w", set.Name, err))
	}
	return nil
}
