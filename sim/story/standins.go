package story

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// wholeCluster is one word for all stand-ins that a working cluster has.
const wholeCluster = "cluster"

// standIns is the field with the parts of the cluster that play along. works is where
// the story asks for a cluster that works.
func (d *document) standIns(to *[]string, works **Pos) syntax.Field {
	f := d.Names("fakes", "the parts of the cluster that play along; what is not listed is not there, and neither is what a \"-\" takes out", "stand-in", to, func(all []syntax.Name) {
		var parts []syntax.Name
		for _, name := range all {
			switch out, isOut := strings.CutPrefix(name.Text, "-"); {
			case isOut:
				parts = d.without(parts, syntax.Name{Text: out, Pos: name.Pos})
			case name.Text == wholeCluster:
				*works = &name.Pos
				for _, part := range d.Catalog.Cluster.StandIns {
					parts = append(parts, syntax.Name{Text: part, Pos: name.Pos})
				}
			default:
				d.isStandIn(name, "stand-in", append([]string{wholeCluster}, d.Catalog.StandIns...))
				parts = append(append(parts, name), d.broughtBy(name, all)...)
			}
		}
		for _, part := range parts {
			d.Declare(&d.StandIns, syntax.Name{Text: cmp.Or(d.Catalog.Processes[part.Text], part.Text), Pos: part.Pos})
		}
		*to = syntax.Texts(parts)
	})
	f.Type = "a list, or cluster for one that works by itself: pods run, workloads have pods, claims get volumes, services have endpoints"
	f.Schema = func() syntax.Schema {
		known := append([]string{wholeCluster}, d.Catalog.StandIns...)
		for _, part := range d.Catalog.Cluster.StandIns {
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
	return f.Formerly("standIns")
}

func (d *document) isStandIn(name syntax.Name, what string, valid []string) {
	if name.Text != "" && !slices.Contains(valid, name.Text) {
		d.UnknownIn("stand-ins", name, what, valid)
	}
}

// broughtBy are the parts that come with one, and are not named themselves.
func (d *document) broughtBy(name syntax.Name, named []syntax.Name) (all []syntax.Name) {
	for _, part := range d.Catalog.Brings[name.Text] {
		if !slices.Contains(syntax.Texts(named), part) {
			all = append(all, syntax.Name{Text: part, Pos: name.Pos})
		}
	}
	return all
}

// without takes a part out of those that are listed before it.
func (d *document) without(parts []syntax.Name, out syntax.Name) []syntax.Name {
	left := slices.DeleteFunc(slices.Clone(parts), func(part syntax.Name) bool { return part.Text == out.Text })
	if len(left) == len(parts) {
		d.isStandIn(out, "stand-in to leave out", syntax.Texts(parts))
	}
	return left
}

// furniture is what a working cluster has of the kinds of which the story has none.
func (d *document) furniture(own []Object, pos Pos) (all []Object) {
	for _, content := range d.Catalog.Cluster.Objects {
		has := func(o Object) bool { return o.Content["kind"] == content["kind"] }
		if slices.ContainsFunc(own, has) {
			continue
		}
		o := Object{Kind: content["kind"].(string), Content: content, Pos: pos}
		if o.Kind == "Node" {
			d.Nodes.Add(syntax.Name{Text: o.Key(), Pos: pos})
		}
		all = append(all, o)
	}
	return all
}
