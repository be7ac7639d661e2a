package autoproject

import (
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// checkWithPack checks that a pack has scenarios for the checkout, and that a table can tell those from the user's own in
// paths. No paths mean the project's scenarios.
func checkWithPack(s *scenariofiles.Selection, paths []string) error {
	p, err := scenariofiles.Project(".")
	if err != nil {
		return err
	}
	_, known := find(s)
	if known == nil {
		return errors.New("--pack: expected a checkout whose program a built-in pack runs, found another tree, or one that flags or the trees of vmreplay.yaml describe: " +
			"remove --pack, or select the checkout with only --tree DIR, from a folder without vmreplay.yaml")
	}
	if len(paths) == 0 {
		paths = Scenarios(p)
	}
	taken := map[string]bool{}
	for _, sc := range known.Scenarios() {
		taken[sc.Name] = true
	}
	for file, root := range scenariofiles.Documents(paths) {
		name := yamledit.Text(yamledit.Field(root, "metadata"), "name")
		if taken[name] && yamledit.Text(root, "kind") == scenario.KindScenario {
			return fmt.Errorf("%s: expected a name that no scenario of the pack for %s has, found %q: rename your scenario", file, known.Product, name)
		}
	}
	return nil
}
