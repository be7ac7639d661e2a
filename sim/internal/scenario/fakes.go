package scenario

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// wholeCluster is the shorthand for all simulated components (fakes) of a working cluster.
const wholeCluster = "cluster"

// fakes returns the field that lists the simulated cluster components to run. If the list contains
// wholeCluster, it stores the position of that entry in works.
func (d *document) fakes(to *[]string, works **Pos) syntax.Field {
	f := d.Names("fakes", "the simulated cluster components to run; unlisted ones do not run, and a \"-\" prefix removes one listed earlier", "fake", to, func(all []syntax.Name) {
		var parts []syntax.Name
		for _, name := range all {
			switch out, isOut := strings.CutPrefix(name.Text, "-"); {
			case isOut:
				parts = d.without(parts, syntax.Name{Text: out, Pos: name.Pos})
			case name.Text == wholeCluster:
				*works = &name.Pos
				parts = withImplied(parts, d.Catalog.Cluster.Fakes, name.Pos, nil)
				parts = withImplied(parts, d.installation.fakes, name.Pos, all)
			default:
				d.checkFake(name, "fake", append([]string{wholeCluster}, d.Catalog.Fakes...))
				parts = withImplied(append(parts, name), d.Catalog.Brings[name.Text], name.Pos, all)
			}
		}
		for _, part := range parts {
			d.Declare(&d.Fakes, syntax.Name{Text: cmp.Or(d.Catalog.Processes[part.Text], part.Text), Pos: part.Pos})
		}
		*to = syntax.Texts(parts)
	})
	f.Type = "a list, or cluster for a working cluster in which pods run, workloads get pods, claims get volumes and Services get endpoints"
	f.Schema = func() syntax.Schema {
		known := append([]string{wholeCluster}, d.Catalog.Fakes...)
		for _, part := range d.Catalog.Fakes { // an installation or another fake may imply any of them
			known = append(known, "-"+part)
		}
		list := syntax.ListOf(syntax.Words(known))
		return syntax.Schema{"anyOf": []syntax.Schema{syntax.Words([]string{wholeCluster}), list}}
	}
	read := f.Read
	f.Read = func(n *yaml.Node) {
		if n.Kind == yaml.ScalarNode && n.Value == wholeCluster {
			n = &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{n}, Line: n.Line, Column: n.Column}
		}
		read(n)
	}
	return f
}

func (d *document) checkFake(name syntax.Name, what string, valid []string) {
	if name.Text != "" && !slices.Contains(valid, name.Text) {
		d.UnknownIn("fakes", name, what, valid)
	}
}

// withImplied adds to parts the simulated components that an entry implies, unless parts has them or the scenario names them.
func withImplied(parts []syntax.Name, implied []string, entry Pos, named []syntax.Name) []syntax.Name {
	for _, part := range implied {
		if !slices.Contains(syntax.Texts(slices.Concat(parts, named)), part) {
			parts = append(parts, syntax.Name{Text: part, Pos: entry})
		}
	}
	return parts
}

// without removes the simulated component out from the components listed before it.
func (d *document) without(parts []syntax.Name, out syntax.Name) []syntax.Name {
	left := slices.DeleteFunc(slices.Clone(parts), func(part syntax.Name) bool { return part.Text == out.Text })
	if len(left) == len(parts) {
		d.checkFake(out, "fake to remove", syntax.Texts(parts))
	}
	return left
}

// defaultObjects returns the default objects of a working cluster or of a fake, except for kinds of which the
// scenario has its own objects.
func (d *document) defaultObjects(defaults []map[string]any, own []Object, pos Pos) []Object {
	var offered []Object
	for _, content := range defaults {
		offered = append(offered, Object{Kind: content["kind"].(string), Content: content, Pos: pos})
	}
	return d.adopt(offered, func(o Object) bool { return containsKind(own, o) })
}

// adopt returns the offered objects that are not left out, and declares the nodes among them.
func (d *document) adopt(offered []Object, isLeftOut func(Object) bool) []Object {
	kept := slices.DeleteFunc(slices.Clone(offered), isLeftOut)
	for _, o := range kept {
		if o.Kind == "Node" {
			d.Nodes.Add(syntax.Name{Text: o.Key(), Pos: o.Pos})
		}
	}
	return kept
}

// containsKind reports whether one of all has the kind of o.
func containsKind(all []Object, o Object) bool {
	return slices.ContainsFunc(all, func(other Object) bool { return other.Kind == o.Kind })
}
