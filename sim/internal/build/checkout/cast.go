package checkout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// A Cast is a list of real programs that replace built-in controller models and fake cluster
// components. Scenarios stay unchanged and keep the variants of the models: the variant selects
// which source tree runs, and with which patches.
type Cast []*Actor

// An Actor is a source tree whose real program replaces a built-in controller model or a fake
// cluster component.
type Actor struct {
	*Subject
	Name        string
	plays       string            // the controller type or fake component that this program replaces
	sets        map[string]string // the patch set to run for each variant of the replaced model
	hasVariants bool              // false if it replaces a fake component, which has no variants
}

// Add adds a source tree whose program replaces part, the name of a controller model or a fake
// component. variants are the model's variants; a fake has none. as holds SET=VARIANT pairs. If part
// is scenario.TypeTree, the program runs the controllers that name the tree. Close closes the added
// Subject. Add builds nothing.
func (c *Cast) Add(s *Subject, name, part string, variants, as []string) (err error) {
	a, others := &Actor{Subject: s, Name: name, plays: part, hasVariants: len(variants) > 0}, *c
	*c = append(*c, a)
	if a.sets, err = a.setsOf(variants, as); err != nil {
		return err
	}
	for _, o := range others {
		for _, variant := range slices.Sorted(maps.Keys(a.sets)) {
			if o.plays == part && part != scenario.TypeTree && o.sets[variant] != "" {
				return fmt.Errorf("the trees %s and %s both replace %s, variant %s: pass only one of them to --real", o.Name, name, part, variant)
			}
		}
		if err := cmp.Or(o.checkSynchronizable(o.Name), s.checkSynchronizable(name), o.checkNoPatchOverlap(s, name)); err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) setsOf(variants, pairs []string) (map[string]string, error) {
	switch {
	case len(variants) == 0 && len(pairs) > 0:
		return nil, fmt.Errorf("as: the fake %s has no variants: remove `as`; the tree always runs with all its patches", a.plays)
	case len(variants) == 0 && len(a.Patches) == 0:
		return map[string]string{scenario.Alone: None}, nil
	case len(variants) == 0:
		return map[string]string{scenario.Alone: All}, nil
	case len(pairs) == 0:
		return nil, fmt.Errorf("expected a mapping from patch sets to variants of %s, such as as: [none=%s], found nothing", a.plays, variants[0])
	}
	as, err := ParseAs(a.Patches, pairs)
	sets := map[string]string{}
	for _, set := range slices.Sorted(maps.Keys(as)) {
		if !slices.Contains(variants, as[set]) {
			return nil, nearest.Unknown("as: unknown variant of "+a.plays, as[set], variants)
		}
		if other := sets[as[set]]; other != "" {
			return nil, fmt.Errorf("as: the patch sets %s and %s both stand for %s: map only one patch set to it", other, set, as[set])
		}
		sets[as[set]] = set
	}
	return sets, err
}

// Variants returns those variants of the controller model named part that some source tree
// replaces.
func (c Cast) Variants(part string) (all []string) {
	for _, a := range c {
		if a.plays == part {
			all = append(all, slices.Sorted(maps.Keys(a.sets))...)
		}
	}
	return all
}

// Of returns the source tree that replaces a controller when the given variant runs, and its patch
// set. It returns nil if the built-in model runs.
func (c Cast) Of(process scenario.Controller, variant string) (*Actor, string) {
	for _, a := range c {
		if a.plays == scenario.TypeTree {
			if process.Tree == a.Name {
				return a, a.sets[scenario.Alone]
			}
			continue
		}
		if set := a.sets[cmp.Or(process.Variant, variant)]; a.plays == process.Type && set != "" {
			return a, set
		}
	}
	return nil, ""
}

// Patched returns the source tree whose patches `vmreplay gate` tests: the named one, or else the
// only one with patches.
func (c Cast) Patched(name string) (*Actor, error) {
	var names []string
	for _, a := range c {
		if len(a.Patches) > 0 && a.hasVariants {
			names = append(names, a.Name)
		}
	}
	switch {
	case len(names) == 0:
		return nil, errors.New("--real: expected a tree with patches that replaces a controller, found none: a tree that replaces a fake always runs with all its patches")
	case name == "" && len(names) > 1:
		return nil, fmt.Errorf("--tree: several trees have patches: name the one to test (%s)", strings.Join(names, " or "))
	case name != "" && !slices.Contains(names, name):
		return nil, nearest.Unknown("--tree: unknown tree with patches that replaces a controller", name, names)
	}
	return c[slices.IndexFunc(c, func(a *Actor) bool { return a.Name == cmp.Or(name, names[0]) })], nil
}

// SetOf returns the name, as Judge uses it, of the patch set that corresponds to a variant of the
// controller model named part. It returns "" if no set of the given kinds does.
func (a *Actor) SetOf(part, variant string, kinds []string) (string, error) {
	wanted, err := Sets(a.Patches, kinds)
	if err != nil || part != a.plays || a.sets[variant] == "" {
		return "", err
	}
	set, err := parseSet(a.Patches, a.sets[variant])
	if i := slices.IndexFunc(a.Sets, set.same); i >= 0 && slices.ContainsFunc(wanted, set.same) {
		return a.Sets[i].Name, err
	}
	return "", err
}

// Tell describes which controllers are real code and which are built-in models when the given
// variant runs.
func (c Cast) Tell(controllers []scenario.Controller, variant string) string {
	var all []string
	for _, process := range controllers {
		switch a, set := c.Of(process, variant); {
		case a == nil && process.Type == scenario.TypeTree:
			all = append(all, process.Name+" is the tree "+cmp.Or(process.Tree, "under test"))
		case a == nil:
			all = append(all, process.Name+" is a model")
		case a.plays == scenario.TypeTree:
			all = append(all, process.Name+" is the checkout "+run.SeenFrom(".", a.tree.Dir))
		case len(a.Patches) == 0:
			all = append(all, process.Name+" is the tree "+a.Name)
		default:
			all = append(all, process.Name+" is the tree "+a.Name+" with the patch set "+set)
		}
	}
	if !slices.ContainsFunc(c, func(a *Actor) bool { return a.plays != scenario.TypeTree }) { // the variant selects no tree
		return strings.Join(all, ", ")
	}
	return variant + ": " + strings.Join(all, ", ")
}

// Serves checks that the source trees have programs for the controllers that they replace, as far
// as that is known before the build.
func (c Cast) Serves(controllers []scenario.Controller, variant string) error {
	var errs []error
	for _, process := range controllers {
		if a, _ := c.Of(process, variant); a != nil {
			_, err := a.program(process)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// program returns the name of the source tree's program for a process. If there is only one
// program, it is used whatever its name.
func (a *Actor) program(process scenario.Controller) (string, error) {
	if process.Lease != "" && !process.ElectsItself() && !a.Elects() {
		return "", fmt.Errorf("%s: %s elects a leader, but the binding of the tree %s does not: call election.Of(program) or env.Lease() in the binding", process.Pos, process.Name, a.Name)
	}
	if programs, _ := a.programs(); len(programs) == 1 {
		return programs[0], nil
	}
	return cmp.Or(process.Program, process.Name), a.serves(process)
}

// Ensemble builds the binaries that a run of the given variant needs, and assigns each controller
// to the binary of its source tree.
func (c Cast) Ensemble(controllers []scenario.Controller, variant string) (*coordinator.Ensemble, error) {
	e := &coordinator.Ensemble{Roles: map[string]coordinator.Role{}}
	for _, process := range controllers {
		a, set := c.Of(process, variant)
		if a == nil {
			continue
		}
		err := a.buildAs(a.Name, set)
		if err == nil {
			process.Program, err = a.program(process)
		}
		if err != nil {
			return nil, err
		}
		e.Roles[process.Name] = a.role(process, set)
	}
	numberReplicas(e, controllers)
	return e, nil
}

// Close stops the child processes.
func (c Cast) Close() {
	for _, a := range c {
		a.Close()
	}
}
