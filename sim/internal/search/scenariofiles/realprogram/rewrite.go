package realprogram

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A Rewriter edits scenarios so that they run real neighbours.
//
// A neighbour replaces its fake, and every controller with the type of its model. A neighbour that has a model also joins a
// scenario without that model. A neighbour that has a fake does not, because a scenario without the fake writes by hand what the
// program would write.
type Rewriter struct {
	Checkouts []*RealCheckout
	Catalog   scenario.Catalog
	// FolderOf returns the folder of a tree that is no neighbour, or "". The name "" means the tree under test.
	FolderOf func(tree string) string
	// Varied is the value of --tree. If it names a neighbour, the scenarios vary the patches of that one.
	Varied string
	// TreePlaysModel reports that the tree under test runs the scenarios of a model, as with --as.
	TreePlaysModel bool
}

// Edit implements yamledit.Editor. It leaves a neighbour alone that the scenario already runs.
func (r *Rewriter) Edit(root *yaml.Node) (changed bool, _ error) {
	if !isEditable(root) {
		return false, nil
	}
	yamledit.Expand(root)
	s := &parsedScenario{root: root, catalog: &r.Catalog}
	var startUp time.Duration
	for _, c := range r.Checkouts {
		added, err := r.add(s, c)
		if err != nil {
			return false, err
		}
		if added {
			changed = true
			startUp = max(startUp, c.Profile.Neighbour.StartUp)
		}
	}
	if !changed {
		return false, nil
	}
	r.chooseVaried(s)
	if startUp > 0 {
		operator.Delay(root, startUp)
	}
	yamledit.Place(root, root)
	return true, nil
}

// add makes a scenario run a neighbour, and reports whether it had to change the scenario.
func (r *Rewriter) add(s *parsedScenario, c *RealCheckout) (bool, error) {
	role := c.Profile.Neighbour
	if len(s.controllersWith("tree", role.Name)) > 0 {
		return false, nil
	}
	if runs, err := r.runsProduct(s, c); runs || err != nil {
		return false, err
	}
	_, hasModel := r.Catalog.Controllers[role.Plays]
	models := s.controllersWith("type", role.Plays)
	switch {
	case len(models) > 0:
		if r.TreePlaysModel && slices.ContainsFunc(models, isVaried) {
			return false, fmt.Errorf("expected one program in place of the model %s, found the tree of --as and the neighbour %s: leave out one of the two", role.Plays, role.Name)
		}
		s.replaceModels(models, role.Name)
	case hasModel:
		s.addController(role.Process, role.Name)
	case s.hasFake(role.Plays):
		s.removeFake(role.Plays)
		s.addController(cmp.Or(r.Catalog.Processes[role.Plays], role.Plays), role.Name)
	default:
		return false, nil
	}
	if s.hasFake("kubelet") {
		s.addFakes(role.Fakes)
	}
	return true, nil
}

// runsProduct reports whether another tree of the scenario is the neighbour's checkout. It fails if that tree is a different
// checkout of the same product, because the user expects the neighbour's code to run.
func (r *Rewriter) runsProduct(s *parsedScenario, c *RealCheckout) (bool, error) {
	for _, controller := range s.controllers() {
		name := yamledit.Text(controller, "tree")
		isTree := name != "" || yamledit.Text(controller, "type") == scenario.TypeTree
		if !isTree || r.isNeighbour(name) {
			continue
		}
		dir := r.FolderOf(name)
		if p := operator.ProfileOf(dir); dir == "" || p == nil || p.Neighbour.Name != c.Name() {
			continue
		}
		if !c.IsIn(dir) {
			return false, fmt.Errorf("expected one checkout of %s, found the scenario's own tree in %s and the neighbour %s in %s: select the code under test with --tree",
				c.Profile.Product, run.SeenFrom(".", dir), c.Name(), run.SeenFrom(".", c.Config.Tree.Dir))
		}
		return true, nil
	}
	return false, nil
}

func (r *Rewriter) isNeighbour(name string) bool {
	return slices.ContainsFunc(r.Checkouts, func(c *RealCheckout) bool { return c.Name() == name })
}

// chooseVaried leaves the controllers of one type or tree without a variant, as every scenario must have them.
func (r *Rewriter) chooseVaried(s *parsedScenario) {
	all := s.controllers()
	varied := yamledit.Text(all[0], "tree")
	if i := slices.IndexFunc(all, isVaried); i >= 0 {
		varied = yamledit.Text(all[i], "tree")
	}
	if !r.isNeighbour(varied) {
		return
	}
	if r.isNeighbour(r.Varied) && len(s.controllersWith("tree", r.Varied)) > 0 {
		varied = r.Varied
	}
	for _, c := range all {
		switch name := yamledit.Text(c, "tree"); {
		case name == varied:
			yamledit.Delete(c, "variant")
		case r.isNeighbour(name):
			yamledit.Set(c, "variant", checkout.All, "")
		}
	}
}

func isVaried(controller *yaml.Node) bool { return yamledit.Field(controller, "variant") == nil }
