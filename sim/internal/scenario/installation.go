package scenario

import (
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// An installation is what the products need whose checkouts a scenario runs. For example, a controller never gets its Lease
// without its namespace.
type installation struct {
	objects     []Object
	replaceable []string          // the kinds of which the scenario's objects replace all of the installation's
	fakes       []string          // what "fakes: cluster" also includes
	products    map[string]string // by the name of a controller
}

// findInstallation returns the installation for the scenario's controllers. Its objects have the position of their controller.
func (d *document) findInstallation() (all installation) {
	if d.Catalog.Installed == nil {
		return all
	}
	all.products = map[string]string{}
	controllers := itemsIn(d.Root, "controllers")
	for _, c := range controllers {
		tree := yamledit.Text(c, "tree")
		if tree == "" && yamledit.Text(c, "type") != TypeTree {
			continue
		}
		product := d.Catalog.Installed(tree)
		all.products[yamledit.Text(c, "name")] = product.Product
		all.replaceable = append(all.replaceable, product.Replaceable...)
		all.fakes = append(all.fakes, product.Fakes...)
		for _, content := range product.Objects {
			o := Object{Kind: d.kindOf(content), Content: content, Pos: d.Pos(c)}
			if o.Kind != "" && !containsObject(all.objects, o) { // a scenario may name CRDs that lack the kind
				all.objects = append(all.objects, o)
			}
		}
	}
	all.fakes = slices.DeleteFunc(all.fakes, func(fake string) bool { // a real program may have replaced the fake
		return slices.ContainsFunc(controllers, func(c *yaml.Node) bool { return yamledit.Text(c, "name") == d.Catalog.Processes[fake] })
	})
	return all
}

// kindOf returns the catalog's name for the kind of an object, or "".
func (d *document) kindOf(content map[string]any) string {
	apiVersion := jsonobj.String(content, "apiVersion")
	i := slices.IndexFunc(d.Catalog.Kinds, func(k expr.Kind) bool {
		return k.Kind == content["kind"] && slices.ContainsFunc(k.Served, func(v schema.GroupVersion) bool { return v.String() == apiVersion })
	})
	if i < 0 {
		return ""
	}
	return d.Catalog.Kinds[i].Name
}

func containsObject(all []Object, o Object) bool {
	return slices.ContainsFunc(all, func(other Object) bool { return other.Kind == o.Kind && other.Key() == o.Key() })
}

// names returns the objects as given.without names them.
func (in *installation) names() (all []string) {
	for _, o := range in.objects {
		all = append(all, kindAndName(o))
	}
	return all
}

func kindAndName(o Object) string {
	return jsonobj.String(o.Content, "kind") + "/" + jsonobj.String(o.Content, "metadata", "name")
}

// withoutField returns the field given.without, as it is read after the expansion of given.operator.
func (d *document) withoutField(to *[]string) syntax.Field {
	const about = "objects to leave out of those that operator or the pack of a checkout adds, each as KIND/NAME"
	f := d.Names("without", about, "object", to, func(all []syntax.Name) {
		for _, name := range all {
			d.IsOneOf(name, "object", d.installation.names())
		}
	})
	if len(d.installation.objects) == 0 {
		f.Read = func(n *yaml.Node) {
			d.Errorf(d.Pos(n), "without applies only to the objects of given.operator: add operator, or remove without")
		}
	}
	return f
}

// installedObjects returns the objects of the installation that the scenario neither replaces nor leaves out.
func (d *document) installedObjects(own []Object, omitted []string) []Object {
	return d.adopt(d.installation.objects, func(o Object) bool {
		isReplaced := containsKind(own, o) && slices.Contains(d.installation.replaceable, o.Kind)
		return isReplaced || containsObject(own, o) || slices.Contains(omitted, kindAndName(o))
	})
}

// install finds the installation. It gives a section given to a scenario that lacks one, because reading it adds the objects.
func (d *document) install() {
	d.installation = d.findInstallation()
	if len(d.installation.objects) > 0 && yamledit.Field(d.Root, "given") == nil {
		d.Root.Content = append(d.Root.Content, placed(textNode("given"), d.Root), placed(&yaml.Node{Kind: yaml.MappingNode}, d.Root))
	}
}
