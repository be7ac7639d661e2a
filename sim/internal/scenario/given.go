package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Given is the initial state of the cluster.
type Given struct {
	// CRDs lists files and directories with CRDs that the scenario adds to the kinds of the
	// catalog.
	CRDs []string
	// Later lists the kinds whose CRDs are created during the run.
	Later []syntax.Later
	// Fixtures names shared files of initial objects: "base/two-nodes" refers to
	// fixtures/base/two-nodes.yaml.
	Fixtures []string
	// Objects holds all initial objects in order, starting with those from fixtures.
	Objects []Object
	// Fakes names the fakes, the simulated cluster components, that run.
	Fakes []string
	// Settings overrides defaults of the simulated cluster components and the API server. The keys
	// come from the catalog, and the values are not parsed yet.
	Settings map[string]string
	Around
}

// FrontEnds is the key of the setting for the number of kube-apiserver replicas. Stale reads need
// at least two.
const FrontEnds = "kube-apiserver.replicas"

// FrontEnds returns the number of kube-apiserver replicas in the scenario.
func (g *Given) FrontEnds() int {
	if n, err := strconv.Atoi(g.Settings[FrontEnds]); err == nil {
		return n
	}
	return 1
}

func (d *document) given(g *Given) syntax.Field {
	var fixtures []syntax.Name
	var own []Object
	var omitted []string
	var works *Pos // the position of "fakes: cluster", if present
	f := d.Mapping("given", "the initial state of the cluster", syntax.Mapping{What: "given", Fields: slices.Concat(syntax.Fields{
		d.operatorField(),
		d.withoutField(&omitted),
		d.Names("crds", "files and directories with CRDs to install, relative to the scenario file. If the scenario, the project file and --crds name none, the CRDs in a source tree's config/crd, crds, charts/*/crds, deploy and api are installed; [] disables that", "path", new([]string), func([]syntax.Name) {}),
		d.later(&g.Later),
		d.Names("fixtures", "shared files of objects: base/two-nodes refers to fixtures/base/two-nodes.yaml", "fixture", &g.Fixtures, func(all []syntax.Name) { fixtures = all }),
		d.Objects("objects", "objects to create after those of the fixtures; their status, UID and deletionTimestamp are preserved", &own),
		d.fakes(&g.Fakes, &works),
		d.Settings(&g.Settings),
	}, d.around(&g.Around))})
	f = f.Explained(
		`Other objects in CRD files are ignored. Objects are written as for kubectl apply -f, and each may appear only once. If the API server would reject one, the error points to its line. Fixtures are looked up in the nearest directory named "fixtures" next to or above the scenario, then among those built into vmreplay. A fixture may include others, and each is loaded once.`,
		`given:
  fixtures: [base/two-nodes]
  objects:
    - apiVersion: v1
      kind: Node
      metadata: {name: node-c}
  fakes: cluster
  settings:
    scheduler.latency: 5s`)
	return f.Then(func(n *yaml.Node) {
		for i, name := range fixtures {
			name = d.load.currentFixture(name)
			g.Fixtures[i] = name.Text
			g.Objects = append(g.Objects, d.load.fixture(name, nil)...)
		}
		g.Objects = append(g.Objects, own...)
		g.Objects = append(d.installedObjects(g.Objects, omitted), g.Objects...)
		if works != nil {
			g.Objects = append(d.defaultObjects(d.Catalog.Cluster.Objects, g.Objects, *works), g.Objects...)
		}
		for _, fake := range g.Fakes {
			g.Objects = append(d.defaultObjects(d.Catalog.Defaults[fake], g.Objects, d.Pos(n)), g.Objects...)
		}
		d.objectsAreUnique(g.Objects)
		d.FrontEnds = g.FrontEnds()
	})
}

// crds adds the kinds from the scenario's CRD files to the catalog. It runs before the rest of the
// file is read, since any part may refer to those kinds.
func (d *document) crds() []string {
	given := d.Field(d.Root, "given")
	if given == nil {
		return nil
	}
	named := d.Field(given, "crds")
	if named == nil || named.Kind != yaml.SequenceNode {
		return nil // the error is reported when the field is read
	}
	paths := []string{} // not nil: an empty list disables the default CRDs
	for _, n := range named.Content {
		paths = append(paths, d.resolvePath(syntax.Name{Text: n.Value, Pos: d.Pos(n)}))
	}
	if err := d.Define(paths); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("%w: paths are relative to the scenario's folder", err)
		}
		d.Errorf(d.Pos(named), "crds: %v", err)
	}
	return paths
}

func (d *document) objectsAreUnique(objects []Object) {
	first := map[string]Pos{}
	for _, o := range objects {
		name := o.Content["kind"].(string) + " " + o.Key()
		id := o.Content["apiVersion"].(string) + " " + name
		if at, taken := first[id]; taken {
			d.Errorf(o.Pos, "%s is defined twice: first at %s", name, at)
			continue
		}
		first[id] = o.Pos
	}
}
