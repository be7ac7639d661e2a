package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A Controller is one process that runs code under test.
type Controller struct {
	Name string // of the process: "web-controller"
	Type string // of the code
	// Variant is the one that it always runs. Of those without it, each run chooses.
	Variant string
	// Tree is the name of the source tree that its code comes from; empty for the one of
	// the command line. Program is what the tree calls it, if not Name.
	Tree, Program string
	// Lease is the key of the Lease by which the replicas elect a leader; empty
	// for those that do not. Only the leader works.
	Lease string
	Pos   Pos
}

// replicas is a controller as files have it: one process, or several of numbered
// names.
type replicas struct {
	Controller
	count int
}

func (r *replicas) all() []Controller {
	all := []Controller{r.Controller}
	for i := 2; i <= r.count; i++ {
		next := r.Controller
		next.Name, next.Program = fmt.Sprintf("%s-%d", r.Name, i), cmp.Or(r.Program, r.Name)
		all = append(all, next)
	}
	return all
}

// mostReplicas is more than anybody runs of one controller.
const mostReplicas = 10

// reserved are the processes as which the timeline and the informers' clocks
// stand in traces.
var reserved = []string{engine.User, engine.InformerClock}

func (d *document) controllers(to *[]Controller) syntax.Field {
	var all []replicas
	f := syntax.List(d.Reader, "controllers", "the processes that run the code under test: several of one type are its replicas, and others can play along; without any, the scenario is about the cluster alone", &all, d.controller)
	schema := f.Schema
	f.Schema = func() syntax.Schema {
		s := schema()
		s["minItems"] = 1
		return s
	}
	f = f.Explained(
		`Replicas can elect a leader by a Lease, with client-go's own code and its usual durations: a lease of 15 s, 10 s to renew it, a try every 2 s. Only the leader works; one that is deposed ends at once, and starts again a second later. The type "tree" is code in a source tree of its own, which run and gate are given with --tree and --binding: its name is one that the binding serves, and its variants are sets of patches (all, none, only-X, without-X).

A scenario has the variants of one type. A controller of another type plays along, in the variant that it names. So does one of another tree, with all patches if it names no set of them.`,
		`controllers:
  - name: web-controller
    type: toy
    replicas: 2 # short for web-controller and web-controller-2
    leaderElection: default/web
  - name: older-controller
    type: toy
    variant: none
  - name: other-controller
    tree: widgets
    program: controller
    variant: all`)
	return f.Then(func(n *yaml.Node) {
		for _, c := range all {
			*to = append(*to, c.all()...)
		}
		playAlong(*to)
		d.oneType(n, *to)
	})
}

func (d *document) controller(c *replicas) syntax.Mapping {
	types := slices.Sorted(maps.Keys(d.Catalog.Controllers))
	kind := d.Word("type", "the code that it runs; which variant of it, each run chooses", "type of controller", &c.Type, types)
	lease := d.Key("leaderElection", "the Lease by which the replicas elect a leader: only that one works", &c.Lease, new("Lease"))
	return syntax.Mapping{What: "the controller", At: &c.Pos, Fields: syntax.Fields{
		d.Name("name", "the process", &c.Name, d.processName).Needed(),
		d.acceptOldTypes(kind),
		d.Name("tree", "the source tree that its code comes from, as vmreplay.yaml or --trees calls it", &c.Tree, func(n syntax.Name) { c.Type = TypeTree }),
		d.Text("program", "the program of the tree that it runs, if that has another name", &c.Program),
		d.Number("replicas", "short for so many controllers of numbered names", &c.count, 1, mostReplicas),
		d.Name("variant", "the variant that it runs in every run; of the others, each run chooses", &c.Variant, func(n syntax.Name) {
			d.Later(func() { d.hasVariant(c.Type, n) })
		}),
		lease.Then(func(n *yaml.Node) {
			if c.Lease != "" && !d.Leases.Has(c.Lease) {
				d.Declare(&d.Leases, syntax.Name{Text: c.Lease, Pos: d.Pos(n)})
			}
		}),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("what it runs", "type", "tree"), syntax.Declares(&d.Controllers), syntax.Also(func(*syntax.Found) {
		for _, r := range c.all()[1:] {
			d.Declare(&d.Controllers, syntax.Name{Text: r.Name, Pos: r.Pos})
		}
	})}}
}

func (d *document) processName(name syntax.Name) {
	if problems := validation.IsDNS1123Label(name.Text); name.Text != "" && len(problems) > 0 {
		d.Errorf(name.Pos, "the name of a process is a DNS label such as web-controller: %s", problems[0])
	} else if slices.Contains(reserved, name.Text) {
		d.Errorf(name.Pos, "the process %q is the scenario itself: choose another name", name.Text)
	}
	d.Declare(&d.Controllers, name)
	d.Later(func() {
		if d.StandIns.Has(name.Text) {
			d.Errorf(name.Pos, "the process %q is a stand-in already", name.Text)
		}
	})
}

// hasVariant demands that a type of controller has a variant. Those of a source tree are sets
// of its patches.
func (d *document) hasVariant(kind string, variant syntax.Name) {
	if known := d.Catalog.Controllers[kind]; len(known) > 0 {
		d.IsOneOf(variant, "variant", known)
	}
}

// oneType demands at least one controller, and one type whose variant each run chooses.
func (d *document) oneType(n *yaml.Node, all []Controller) {
	if len(all) == 0 {
		d.Controllers.Broken = true
		if n.Kind == yaml.SequenceNode {
			d.Errorf(d.Pos(n), "a scenario has at least one controller, found none")
		}
		return
	}
	first := varying(all)
	if first == nil {
		d.Errorf(all[0].Pos, "every controller names its variant: leave it out of the one whose variants the scenario is about")
		return
	}
	d.Variants = slices.Clone(d.Catalog.Controllers[first.Type])
	for _, c := range all {
		if c.Variant == "" && c.Type != first.Type && c.Type != "" && first.Type != "" {
			d.Errorf(c.Pos, "a scenario has the variants of one type of controller: %s is of type %s, but %s of type %s: say which variant one of them has", c.Name, c.Type, first.Name, first.Type)
			d.Variants = nil
		}
	}
}

// TypeTree is the type of the controllers whose code is in a source tree of their own. Its
// variants are sets of patches, which only that tree's series of patches says.
const TypeTree = "tree"

// playAlong has controllers of other trees than the first one run all their patches.
func playAlong(all []Controller) {
	first := varying(all)
	for i, c := range all {
		if c.Type == TypeTree && c.Variant == "" && c.Tree != first.Tree {
			all[i].Variant = "all"
		}
	}
}

// varying is the first controller whose variant each run chooses, or nil.
func varying(all []Controller) *Controller {
	i := slices.IndexFunc(all, func(c Controller) bool { return c.Variant == "" })
	if i < 0 {
		return nil
	}
	return &all[i]
}

// Type is that of the controllers whose variant each run chooses, or "" if there are none.
func (s *Scenario) Type() string { return s.varies().Type }

// Tree is the name of the source tree that those come from, if they name one.
func (s *Scenario) Tree() string { return s.varies().Tree }

func (s *Scenario) varies() Controller {
	if c := varying(s.Controllers); c != nil {
		return *c
	}
	return Controller{}
}
