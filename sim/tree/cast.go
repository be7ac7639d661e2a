package tree

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

// A Cast has real programs play in the place of models and stand-ins. Scenarios stay as they are
// written, with the variants of the models: a variant says which tree runs, with which patches.
type Cast []*Actor

// An Actor is a tree of a Cast.
type Actor struct {
	*Subject
	Name   string
	plays  string            // a type of controller, or a stand-in
	sets   map[string]string // by the variant that they stand for
	varies bool              // a stand-in has no variants
}

// Add has a tree play a part, which has some variants; a stand-in has none. as are pairs
// SET=VARIANT. The tree is closed with the cast. Nothing is built yet.
func (c *Cast) Add(s *Subject, name, part string, variants, as []string) (err error) {
	a, others := &Actor{Subject: s, Name: name, plays: part, varies: len(variants) > 0}, *c
	*c = append(*c, a)
	if a.sets, err = a.setsOf(variants, as); err != nil {
		return err
	}
	for _, o := range others {
		for _, variant := range slices.Sorted(maps.Keys(a.sets)) {
			if o.plays == part && o.sets[variant] != "" {
				return fmt.Errorf("the trees %s and %s both play %s, variant %s: expected one of them in --real", o.Name, name, part, variant)
			}
		}
		if err := cmp.Or(o.keepsStep(o.Name), s.keepsStep(name), o.apart(s, name)); err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) setsOf(variants, pairs []string) (map[string]string, error) {
	switch {
	case len(variants) == 0 && len(pairs) > 0:
		return nil, fmt.Errorf("as: the stand-in %s has no variants: the tree plays it with all its patches", a.plays)
	case len(variants) == 0 && len(a.Patches) == 0:
		return map[string]string{story.Alone: None}, nil
	case len(variants) == 0:
		return map[string]string{story.Alone: All}, nil
	case len(pairs) == 0:
		return nil, fmt.Errorf("expected which variants of %s the tree is, such as as: [none=%s], found nothing", a.plays, variants[0])
	}
	as, err := ParseAs(a.Patches, pairs)
	sets := map[string]string{}
	for _, set := range slices.Sorted(maps.Keys(as)) {
		if !slices.Contains(variants, as[set]) {
			return nil, nearest.Unknown("as: unknown variant of "+a.plays, as[set], variants)
		}
		if other := sets[as[set]]; other != "" {
			return nil, fmt.Errorf("as: the patch sets %s and %s both stand for %s: expected one that plays it", other, set, as[set])
		}
		sets[as[set]] = set
	}
	return sets, err
}

// Variants are those of a part that some tree stands for.
func (c Cast) Variants(part string) (all []string) {
	for _, a := range c {
		if a.plays == part {
			all = append(all, slices.Sorted(maps.Keys(a.sets))...)
		}
	}
	return all
}

// Of is who plays a controller in the run of a variant, and with which set of patches; nil if the
// model does.
func (c Cast) Of(process story.Controller, variant string) (*Actor, string) {
	for _, a := range c {
		if set := a.sets[cmp.Or(process.Variant, variant)]; a.plays == process.Type && set != "" {
			return a, set
		}
	}
	return nil, ""
}

// Patched is the tree whose patches a gate is about: the one of that name, or the only one that has some.
func (c Cast) Patched(name string) (*Actor, error) {
	var names []string
	for _, a := range c {
		if len(a.Patches) > 0 && a.varies {
			names = append(names, a.Name)
		}
	}
	switch {
	case len(names) == 0:
		return nil, errors.New("--real: expected a tree with patches that plays a controller, found none: one that plays a stand-in always has all its patches")
	case name == "" && len(names) > 1:
		return nil, fmt.Errorf("--tree: expected the one whose patches are varied (%s), found nothing", strings.Join(names, " or "))
	case name != "" && !slices.Contains(names, name):
		return nil, nearest.Unknown("--tree: unknown tree with patches that plays a controller", name, names)
	}
	return c[slices.IndexFunc(c, func(a *Actor) bool { return a.Name == cmp.Or(name, names[0]) })], nil
}

// SetOf is the set of patches that stands for a variant of a part, as Judge calls it; "" if none of
// those kinds does.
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

// Tell says who is real in the run of a variant.
func (c Cast) Tell(controllers []story.Controller, variant string) string {
	var all []string
	for _, process := range controllers {
		switch a, set := c.Of(process, variant); {
		case a == nil:
			all = append(all, process.Name+" is a model")
		case len(a.Patches) == 0:
			all = append(all, process.Name+" is the tree "+a.Name)
		default:
			all = append(all, process.Name+" is the tree "+a.Name+" with the patch set "+set)
		}
	}
	return variant + ": " + strings.Join(all, ", ")
}

// Serves demands that the trees have programs for the controllers that they play, as far as that is
// known before they are built.
func (c Cast) Serves(controllers []story.Controller, variant string) error {
	var errs []error
	for _, process := range controllers {
		if a, _ := c.Of(process, variant); a != nil {
			_, err := a.program(process)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// program is what the tree calls a process. If it has only one program, that is meant.
func (a *Actor) program(process story.Controller) (string, error) {
	if process.Lease != "" && !a.Elects() {
		return "", fmt.Errorf("%s: %s elects a leader: expected a binding of the tree %s that does so, by election.Of(program) or env.Lease(), found none", process.Pos, process.Name, a.Name)
	}
	if programs, _ := a.programs(); len(programs) == 1 {
		return programs[0], nil
	}
	return cmp.Or(process.Program, process.Name), a.serves(process)
}

// Ensemble builds what the run of a variant needs, and has each controller run where its code is.
func (c Cast) Ensemble(controllers []story.Controller, variant string) (*lockstep.Ensemble, error) {
	e := &lockstep.Ensemble{Roles: map[string]lockstep.Role{}}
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
	return e, nil
}

// Close ends the child processes.
func (c Cast) Close() {
	for _, a := range c {
		a.Close()
	}
}
