package realprogram

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A RealCheckout is the checkout of a product whose program runs as a neighbour. It is immutable.
type RealCheckout struct {
	Profile *operator.Profile
	// Config builds and starts the program.
	Config checkout.Config
	Setup  run.NeighbourSetup
	// Installed are all objects of the installation, which the scenarios of the pack may load as a fixture.
	Installed []objects.RepositoryObject
}

// Name returns the name of the neighbour, which is also that of its tree.
func (c *RealCheckout) Name() string { return c.Profile.Neighbour.Name }

// IsIn reports whether the checkout is the folder dir.
func (c *RealCheckout) IsIn(dir string) bool { return c.Config.Tree.Dir == canonical(dir) }

func canonical(dir string) string { return userfile.RealPath(userfile.Absolute(dir)) }

// opened holds a function that returns the RealCheckout for each folder, because a command loads its scenarios many times
// and discovery reads the whole repository.
var opened sync.Map

// Open examines the checkout of a neighbour. It builds nothing.
func Open(ctx context.Context, name, dir string) (*RealCheckout, error) {
	if err := Check(name, dir); err != nil {
		return nil, err
	}
	once, _ := opened.LoadOrStore(canonical(dir), sync.OnceValues(func() (*RealCheckout, error) { return examine(ctx, canonical(dir)) }))
	return once.(func() (*RealCheckout, error))()
}

// Check fails unless a folder is a checkout of the neighbour with a name.
func Check(name, dir string) error {
	wanted := operator.NeighbourProfile(name)
	if wanted == nil {
		return nearest.Unknown("unknown neighbour", name, operator.NeighbourNames())
	}
	expected := "expected a checkout of " + wanted.Product
	if dir == "" {
		return fmt.Errorf("%s, found no folder after the equals sign: check the variable that should hold it", expected)
	}
	if err := userfile.CheckFolder(dir); err != nil {
		return fmt.Errorf("%s, %w at %s", expected, err, dir)
	}
	root, found := operator.ProfileAround(canonical(dir))
	switch {
	case found == nil:
		missing := slices.DeleteFunc(slices.Clone(wanted.Marks), func(mark string) bool { return userfile.Exists(filepath.Join(dir, mark)) })
		return fmt.Errorf("%s, found a folder without %s: name the root of the checkout, in a version that docs/reference lists", expected, strings.Join(missing, " and "))
	case found.Neighbour.Name != name:
		return fmt.Errorf("%s, found one of %s in %s", expected, found.Product, run.SeenFrom(".", root))
	case root != canonical(dir):
		return fmt.Errorf("%s, found a folder within one: name its root, %s", expected, run.SeenFrom(".", root))
	}
	return nil
}

func examine(ctx context.Context, dir string) (*RealCheckout, error) {
	o, err := discover.FindContext(ctx, dir, discover.Options{UsualSamples: true})
	if err != nil {
		return nil, err
	}
	main := o.Programs[0]
	source := checkout.Tree{Dir: dir, Package: "./" + filepath.ToSlash(main.Dir), Flags: main.Flags}
	if foreign := o.ForeignKinds(); len(foreign) > 0 {
		o.AddCRDFiles(source.Definitions(foreign))
	}
	c := &RealCheckout{Profile: o.Profile, Config: checkout.Config{Tree: source, Main: new(o.Pod)}, Installed: o.InitialObjects()}
	c.Setup = run.NeighbourSetup{Tree: c.Name(), Plays: o.Profile.Neighbour.Plays, Objects: c.objects(), Singletons: o.Profile.Neighbour.Singletons}
	if c.Setup.Kinds, err = kindsOf(o, true); err != nil {
		return nil, err
	}
	c.Setup.Placeholders, err = kindsOf(o, false)
	return c, err
}

// kindsOf returns the kinds of an operator that have a schema, or those that have none.
func kindsOf(o *discover.Operator, withSchema bool) ([]kind.Resource, error) {
	var text []byte
	for i, d := range o.CRDs {
		isRepeated := slices.ContainsFunc(o.CRDs[:i], func(first objects.RepositoryObject) bool { return objects.SameKind(first, d) })
		if isRepeated || hasSchema(d) != withSchema {
			continue
		}
		tidy, err := crd.Tidy(d.Object)
		if err != nil {
			return nil, err
		}
		document, err := json.Marshal(tidy)
		if err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "---\n%s\n", document)
	}
	if text == nil {
		return nil, nil
	}
	return crd.Read(text)
}

func hasSchema(definition objects.RepositoryObject) bool {
	versions, _, _ := unstructured.NestedFieldNoCopy(definition.Object, "spec", "versions")
	list, _ := versions.([]any)
	return slices.ContainsFunc(list, func(version any) bool {
		fields, _ := version.(map[string]any)
		_, found, _ := unstructured.NestedFieldNoCopy(fields, "schema", "openAPIV3Schema", "properties")
		return found
	})
}

// objects returns the namespaces of the program, and the objects of its pack. The nodes are the scenario's own. As in the
// scenarios of a pack, the installation's roles and webhooks are left out.
func (c *RealCheckout) objects() []scenario.Object {
	at := scenario.Pos{File: c.Profile.Source()}
	usual := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "default"}}
	all := []scenario.Object{{Content: usual, Pos: at}}
	for _, object := range c.Installed {
		isOfPack := object.From == c.Profile.Source() && object.GetKind() != "Node"
		if isOfPack || object.GetKind() == "Namespace" {
			all = append(all, scenario.Object{Content: object.Object, Pos: at})
		}
	}
	return all
}
