package autoproject

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/realprogram"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// writePackScenarios replaces the names of those scenarios of packs that openPack does not know with files in the cache: the
// scenarios of the checkout's pack after init has written a project, and those of the real neighbours' packs.
func (c *Checkout) writePackScenarios(s *scenariofiles.Selection, args []string) ([]string, error) {
	args = slices.Clone(args)
	for i, arg := range args {
		if userfile.Exists(arg) || filepath.Base(arg) != arg || scenariofiles.NamesFinding(arg) {
			continue
		}
		path, err := c.writeOwnScenario(s, arg)
		if err == nil && path == "" {
			path, err = c.writeNeighbourScenario(&s.Trees, arg)
		}
		if err != nil {
			return nil, err
		}
		if path != "" {
			args[i] = path
		}
	}
	return args, nil
}

// writeOwnScenario returns the argument for a scenario of the checkout's own pack, or "" if the pack has none of that name.
func (c *Checkout) writeOwnScenario(s *scenariofiles.Selection, name string) (string, error) {
	if _, known := find(s); known != nil {
		if scenarioOf(known, "", name) == nil {
			return "", nil
		}
		return name, nil
	}
	tree, known := s.Trees.OfPack()
	if known == nil {
		return "", nil
	}
	if sc := scenarioOf(known, tree.Main.Namespace, name); sc != nil {
		return c.writeScenario(tree.Tree.Dir, sc, "")
	}
	return "", nil
}

// OpenNeighbourScenario returns the scenario with a name in the pack of a real neighbour, or nil. The caller must close it.
func OpenNeighbourScenario(t *scenariofiles.Trees, name string) (*Checkout, error) {
	c := &Checkout{}
	path, err := c.writeNeighbourScenario(t, name)
	if path == "" || err != nil {
		c.Close()
		return nil, err
	}
	c.Paths = []string{path}
	return c, nil
}

// writeNeighbourScenario returns the file of a scenario in the pack of a real neighbour, or "". The checkout around the
// working directory becomes a real neighbour too, because the scenario has a fake in its place.
func (c *Checkout) writeNeighbourScenario(t *scenariofiles.Trees, name string) (string, error) {
	folders := t.RealChoice().Folders()
	for _, other := range slices.Sorted(maps.Keys(folders)) {
		sc := scenarioOf(operator.ProfileOf(folders[other]), "", name)
		if sc == nil {
			continue
		}
		if dir, own := OfPack(); own != nil && own.Neighbour.Name != "" {
			t.RealChoice().Add(own.Neighbour.Name, run.SeenFrom(".", dir))
		}
		return c.writeScenario(folders[other], sc, other)
	}
	return "", nil
}

// scenarioOf returns the scenario with a name of a profile, which may be nil. namespace is that of the program, or "" for the usual one.
func scenarioOf(p *operator.Profile, namespace, name string) *operator.ProfileScenario {
	if p == nil {
		return nil
	}
	all := p.ScenariosIn(namespace)
	if i := slices.IndexFunc(all, func(sc operator.ProfileScenario) bool { return sc.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

// writeScenario writes a scenario of the pack for the checkout in dir. Its kinds are those of the project, or those of the
// neighbour. If tree is set, that neighbour runs in place of the tree under test.
func (c *Checkout) writeScenario(dir string, sc *operator.ProfileScenario, tree string) (string, error) {
	doc, err := yamledit.Parse(sc.Text)
	if err != nil {
		return "", err
	}
	yamledit.Delete(yamledit.Field(doc.Root, "given"), "crds")
	if tree != "" {
		program := yamledit.Field(doc.Root, "controllers").Content[0]
		yamledit.Set(program, "tree", tree, "type")
		yamledit.Delete(program, "type")
	}
	text, err := doc.Bytes()
	if err != nil {
		return "", err
	}
	folder, err := c.hold(dir, "named "+tree, "")
	if err != nil {
		return "", err
	}
	if err := writeInstallation(folder, dir, doc.Root); err != nil {
		return "", err
	}
	return filepath.Join(folder, sc.Name+".yaml"), history.WriteFile(folder, sc.Name+".yaml", text)
}

// writeInstallation writes the installation of the checkout in dir as a fixture below folder, if a scenario loads that fixture.
func writeInstallation(folder, dir string, root *yaml.Node) error {
	isInstallation := func(n *yaml.Node) bool { return "fixtures/"+n.Value+".yaml" == history.InstallationFile }
	if !slices.ContainsFunc(yamledit.Items(yamledit.Field(root, "given"), "fixtures"), isInstallation) {
		return nil
	}
	checkout, err := realprogram.Open(context.Background(), operator.ProfileOf(dir).Neighbour.Name, dir)
	if err != nil {
		return err
	}
	text, err := history.FixtureYAML(checkout.Installed)
	if err != nil {
		return err
	}
	return history.WriteFile(folder, history.InstallationFile, text)
}
