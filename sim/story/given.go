package story

import (
	"errors"
	"fmt"
	"io/fs"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Given is the world at the start.
type Given struct {
	// CRDs are files and folders with the CustomResourceDefinitions of the kinds that
	// the scenario has beside those of the catalog.
	CRDs []string
	// Later are the kinds that the cluster lacks at first.
	Later []syntax.Later
	// Fixtures are names of fixture files, "base/two-nodes" for
	// fixtures/base/two-nodes.yaml.
	Fixtures []string
	// Objects are all objects, those of the fixtures first, in order.
	Objects []Object
	// StandIns are the parts of the cluster that play along, by name.
	StandIns []string
	// Settings change what the stand-ins and the gate do by default; the keys
	// are those of the catalog, the values still text.
	Settings map[string]string
	Around
}

// FrontEnds is the setting that says how many API front-ends there are. One is
// never behind itself.
const FrontEnds = "kube-apiserver.replicas"

// FrontEnds is how many API front-ends the scenario declares.
func (g *Given) FrontEnds() int {
	if n, err := strconv.Atoi(g.Settings[FrontEnds]); err == nil {
		return n
	}
	return 1
}

func (d *document) given(g *Given) syntax.Field {
	var fixtures []syntax.Name
	var own []Object
	var works *Pos // of "fakes: cluster"
	f := d.Mapping("given", "what is there at the start", syntax.Mapping{What: "given", Fields: append(syntax.Fields{
		d.Names("crds", "files and folders with CustomResourceDefinitions, whose kinds the cluster then has; they are relative to the scenario's file. Where neither it, the project nor --crds names any, a source tree gives those in its config/crd, crds, charts/*/crds, deploy and api; [] does without those", "path", new([]string), func([]syntax.Name) {}),
		d.later(&g.Later),
		d.Names("fixtures", "files with objects: base/two-nodes is fixtures/base/two-nodes.yaml", "fixture", &g.Fixtures, func(all []syntax.Name) { fixtures = all }),
		d.Objects("objects", "objects, after those of the fixtures; a status, a UID or a deletionTimestamp is kept", &own),
		d.standIns(&g.StandIns, &works),
		d.Settings(&g.Settings),
	}, d.around(&g.Around)...)})
	f = f.Explained(
		`Files of CustomResourceDefinitions may have other objects too, which are left out. Objects are what kubectl apply -f takes; what the API server would refuse is refused at its line. No object is given twice. Fixtures are files in the folder "fixtures" next to the scenario or above it, or else those that come with vmreplay; one may include others, and each is loaded once.`,
		`given:
  fixtures: [base/two-nodes]
  objects:
    - apiVersion: v1
      kind: Node
      metadata: {name: node-c}
  fakes: cluster
  settings:
    scheduler.latency: 5s`)
	return f.Then(func(*yaml.Node) {
		for i, name := range fixtures {
			name = d.load.currentFixture(name)
			g.Fixtures[i] = name.Text
			g.Objects = append(g.Objects, d.load.fixture(name, nil)...)
		}
		g.Objects = append(g.Objects, own...)
		if works != nil {
			g.Objects = append(d.furniture(g.Objects, *works), g.Objects...)
		}
		d.objectsAreUnique(g.Objects)
		d.FrontEnds = g.FrontEnds()
	})
}

// crds takes in the kinds of the CustomResourceDefinitions that the scenario names. That
// comes before all else is read, which may be about them.
func (d *document) crds() []string {
	given := d.Field(d.Root, "given")
	if given == nil {
		return nil
	}
	named := d.Field(given, "crds")
	if named == nil || named.Kind != yaml.SequenceNode {
		return nil // what is wrong with it is said when it is read
	}
	paths := []string{} // an empty list says that there are none
	for _, n := range named.Content {
		paths = append(paths, d.beside(syntax.Name{Text: n.Value, Pos: d.Pos(n)}))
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
			d.Errorf(o.Pos, "%s is given twice: first at %s", name, at)
			continue
		}
		first[id] = o.Pos
	}
}
