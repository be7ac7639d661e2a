package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Controller is one process that runs code under test.
type Controller struct {
	Name string // the process name: "web-controller"
	Type string // the controller type, which selects the code to run
	// Variant pins the controller to one variant. If it is empty, the controller uses the variant
	// of the run.
	Variant string
	// Tree names the source tree of the code; empty means the one given on the command line.
	// Program is the name of the program in that tree, if it differs from Name.
	Tree, Program string
	// Product is the name by which users know the program of that tree, or "" if no pack knows the tree.
	Product string `json:"-"`
	// Lease is the key of the Lease for leader election, or empty if there is no election. Only the
	// leader reconciles.
	Lease string
	// Mode is nil unless the scenario adds to the pod of the controller's main function.
	Mode *Mode `json:",omitempty"`
	// StartedPrograms is "host", "isolated" or "refused" if the scenario says how the programs run that the controller starts.
	StartedPrograms string `json:",omitempty"`
	Pos             Pos
}

// A Mode holds the arguments and environment variables that a scenario adds to those of a source tree.
type Mode struct {
	Args []string
	Env  map[string]string
}

// ElectsItself reports whether the controller competes for its Lease in its own code, under an
// identity of its own choice.
func (c Controller) ElectsItself() bool { return c.Lease != "" && c.Type == TypeTree }

// replicas is one entry under controllers. It expands to one process, or to several with numbered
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

// maxReplicas is a generous limit on the replicas of one controller.
const maxReplicas = 10

// reserved lists the process names that traces use for the timeline and for informer delays.
var reserved = []string{engine.User, engine.InformerClock}

func (d *document) controllers(to *[]Controller) syntax.Field {
	var all []replicas
	f := syntax.List(d.Reader, "controllers", "the processes that run the code under test; several of the same type are replicas; without this section, only the simulated cluster runs", &all, d.controller)
	schema := f.Schema
	f.Schema = func() syntax.Schema {
		s := schema()
		s["minItems"] = 1
		return s
	}
	f = f.Explained(
		`Replicas can use leader election, which runs client-go's code with its usual settings: a 15 s lease, a 10 s renew deadline and a 2 s retry period. Only the leader reconciles. A leader that loses the Lease exits at once and restarts a second later. The type "tree" runs code from a source tree, which you pass to run or gate with --tree and --binding. The controller's name must then be a program that the binding serves, and its variants are sets of patches (all, none, only-X, without-X).

Code from a source tree runs its own leader election, and leaderElection names the Lease that it uses. The replicas of a main function run in pods named pod, pod-2 and so on, in which --leader-elect=false and similar settings become true.

A scenario tests the variants of one controller type. A controller of another type must be pinned to a variant. A controller from another tree runs with all of its patches unless it is pinned.`,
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
			c.Product = d.installation.products[c.Name]
			*to = append(*to, c.all()...)
		}
		pinOtherTrees(*to)
		d.checkTypes(n, *to)
	})
}

func (d *document) controller(c *replicas) syntax.Mapping {
	types := slices.Sorted(maps.Keys(d.Catalog.Controllers))
	kind := d.Word("type", "the code to run; each run selects a variant of it", "type of controller", &c.Type, types)
	lease := d.Key("leaderElection", "the Lease for leader election; only the leader reconciles", &c.Lease, new("Lease"))
	var mode Mode
	inMode := func(*yaml.Node) { c.Mode = &mode }
	args := d.Texts("args", "arguments that follow those of the tree's main function", "argument", &mode.Args)
	args.Read = func(n *yaml.Node) { // arguments may repeat
		d.ReadList(n, "args", func(item *yaml.Node) { mode.Args = append(mode.Args, d.ReadText(item, "args").Text) })
	}
	return syntax.Mapping{What: "the controller", At: &c.Pos, Fields: syntax.Fields{
		d.Name("name", "the process name", &c.Name, d.processName).Needed(),
		d.acceptOldTypes(kind),
		d.Name("tree", "the source tree of the code, by its name in vmreplay.yaml or --trees", &c.Tree, func(n syntax.Name) { c.Type = TypeTree }),
		d.Text("program", "the program in that tree, if it differs from name", &c.Program),
		args.Then(inMode),
		d.TextsByName("env", "environment variables that override those of the tree's main function", &mode.Env).Then(inMode),
		d.Word("startedPrograms", "how the programs that a tree's controller starts, such as git, run: isolated (the default), not at all, or on the host, where they and the controller change your files", "value", &c.StartedPrograms, []string{"isolated", "refused", "host"}),
		d.Number("replicas", "the number of processes; the additional ones are named NAME-2, NAME-3 and so on", &c.count, 1, maxReplicas),
		d.Name("variant", "pins the controller to this variant in every run", &c.Variant, func(n syntax.Name) {
			d.Later(func() { d.checkVariant(c.Type, n) })
		}),
		lease.Then(func(n *yaml.Node) {
			if c.Lease != "" && !d.Leases.Has(c.Lease) {
				d.Declare(&d.Leases, syntax.Name{Text: c.Lease, Pos: d.Pos(n)})
			}
		}),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("what it runs", "type", "tree"), syntax.Declares(&d.Controllers), syntax.Also(func(*syntax.Found) {
		if c.Mode != nil && c.Type != TypeTree && c.Type != "" {
			d.Errorf(c.Pos, "args and env: expected a controller from a source tree, found the type %s", c.Type)
		}
		for _, r := range c.all()[1:] {
			d.Declare(&d.Controllers, syntax.Name{Text: r.Name, Pos: r.Pos})
		}
	})}}
}

func (d *document) processName(name syntax.Name) {
	if problems := validation.IsDNS1123Label(name.Text); name.Text != "" && len(problems) > 0 {
		d.Errorf(name.Pos, "a process name must be a DNS label such as web-controller: %s", problems[0])
	} else if slices.Contains(reserved, name.Text) {
		d.Errorf(name.Pos, "the process name %q is reserved: choose another name", name.Text)
	}
	d.Declare(&d.Controllers, name)
	d.Later(func() {
		if d.Fakes.Has(name.Text) {
			d.Errorf(name.Pos, "the process name %q is already used by a fake", name.Text)
		}
	})
}

// checkVariant reports an error if a controller type lacks the variant. The variants of a source
// tree are sets of patches and are not checked here.
func (d *document) checkVariant(kind string, variant syntax.Name) {
	if known := d.Catalog.Controllers[kind]; len(known) > 0 {
		d.IsOneOf(variant, "variant", known)
	}
}

// checkTypes requires at least one controller, and that all controllers without a pinned variant
// have the same type.
func (d *document) checkTypes(n *yaml.Node, all []Controller) {
	if len(all) == 0 {
		d.Controllers.Broken = true
		if n.Kind == yaml.SequenceNode {
			d.Errorf(d.Pos(n), "controllers: expected at least one, found none")
		}
		return
	}
	first := firstUnpinned(all)
	if first == nil {
		d.Errorf(all[0].Pos, "every controller is pinned to a variant: remove variant from the controller under test")
		return
	}
	d.Variants = slices.Clone(d.Catalog.Controllers[first.Type])
	for _, c := range all {
		if c.Variant == "" && c.Type != first.Type && c.Type != "" && first.Type != "" {
			d.Errorf(c.Pos, "a scenario tests the variants of one controller type, but %s has type %s and %s has type %s: set variant on one of them", c.Name, c.Type, first.Name, first.Type)
			d.Variants = nil
		}
	}
}

// TypeTree is the type of controllers that are built from a source tree. Their variants are sets of
// that tree's patches.
const TypeTree = "tree"

// pinOtherTrees fixes the variant at "all" for controllers from source trees other than the one
// under test.
func pinOtherTrees(all []Controller) {
	first := firstUnpinned(all)
	for i, c := range all {
		if c.Type == TypeTree && c.Variant == "" && c.Tree != first.Tree {
			all[i].Variant = "all"
		}
	}
}

// firstUnpinned returns the first controller without a pinned variant, or nil.
func firstUnpinned(all []Controller) *Controller {
	i := slices.IndexFunc(all, func(c Controller) bool { return c.Variant == "" })
	if i < 0 {
		return nil
	}
	return &all[i]
}

// Type returns the type of the controllers without a pinned variant, or "" if there are none.
func (s *Scenario) Type() string { return s.underTest().Type }

// Tree returns the name of the source tree of the controllers without a pinned variant, or "".
func (s *Scenario) Tree() string { return s.underTest().Tree }

// Product returns the product of the controllers without a pinned variant, or "".
func (s *Scenario) Product() string { return s.underTest().Product }

func (s *Scenario) underTest() Controller {
	if c := firstUnpinned(s.Controllers); c != nil {
		return *c
	}
	return Controller{}
}
