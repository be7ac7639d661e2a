package tree

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A companion is another tree whose controllers play along, under one set of its patches.
type companion struct {
	*Subject
	name, set string
}

// Join has another tree play along, under the name by which scenarios call it and one set of
// its patches. It is closed with this one. Nothing is built yet.
func (s *Subject) Join(other *Subject, name, set string) error {
	s.others = append(s.others, &companion{other, name, set})
	if _, err := other.Set(set); err != nil {
		return fmt.Errorf("the tree %s: %w", name, err)
	}
	if err := cmp.Or(s.keepsStep(name), other.keepsStep(name)); err != nil {
		return err
	}
	for _, o := range s.others {
		if err := o.apart(other, name); err != nil {
			return err
		}
	}
	return s.apart(other, name)
}

// keepsStep demands a Go whose bubbles can be kept in step with others.
func (s *Subject) keepsStep(name string) error {
	if s.Warning != "" && s.builder.goFiles == nil {
		return fmt.Errorf("the tree %s cannot play along: runs of several trees need a Go that can be changed: %s", name, s.Warning)
	}
	return nil
}

// apart demands that two trees of one folder do not both patch a file: nobody could say which
// of the two it is.
func (s *Subject) apart(other *Subject, name string) error {
	if s.builder.tree.Dir != other.builder.tree.Dir || samePatches(s.Patches, other.Patches) {
		return nil
	}
	ours, err := apply(s.builder.tree.Dir, s.Patches)
	if err != nil {
		return err
	}
	theirs, err := apply(other.builder.tree.Dir, other.Patches)
	if err != nil {
		return err
	}
	for _, c := range ours {
		if slices.ContainsFunc(theirs, func(o change) bool { return o.path == c.path }) {
			return fmt.Errorf("%s: patches of the tree %s change this file, and so do others of a tree that it plays along with: expected one series for both, or a folder for each", c.path, name)
		}
	}
	return nil
}

func samePatches(a, b []Patch) bool {
	return slices.EqualFunc(a, b, func(a, b Patch) bool { return a.Path == b.Path })
}

// Joined says whether a tree plays along under a set of patches.
func (s *Subject) Joined(name, set string) bool { return s.companion(name, set) != nil }

func (s *Subject) companion(name, set string) *companion {
	i := slices.IndexFunc(s.others, func(o *companion) bool { return o.name == name && o.set == set })
	if i < 0 {
		return nil
	}
	return s.others[i]
}

// BuildOthers is Build for the trees that play along.
func (s *Subject) BuildOthers() error {
	for _, o := range s.others {
		if err := o.buildAs(o.name, o.set); err != nil {
			return err
		}
	}
	return nil
}

// buildAs builds a set of one among several trees, whose name an error has.
func (s *Subject) buildAs(name, patches string) error {
	set, err := s.Set(patches)
	if err == nil {
		err = s.Build([]Set{set})
	}
	if failed, ok := errors.AsType[*BuildError](err); ok {
		failed.Tree = name
		return failed
	}
	if err != nil {
		return fmt.Errorf("the tree %s: %w", name, err)
	}
	return nil
}

// of is the tree that a controller comes from, and its set of patches where the run's is set.
func (s *Subject) of(c story.Controller, set string) (*Subject, string) {
	if o := s.companion(c.Tree, c.Variant); o != nil && c.Type == story.TypeTree {
		return o.Subject, o.set
	}
	return s, set
}

// ensemble has each of a scenario's controllers run where its code is. Those that no tree has
// run in this process.
func (s *Subject) ensemble(set string, controllers []story.Controller) *lockstep.Ensemble {
	e := &lockstep.Ensemble{Remotes: []*lockstep.Remote{s.remotes[set]}, Roles: map[string]lockstep.Role{}}
	for _, c := range controllers {
		if !playsAlong(c) {
			from, its := s.of(c, set)
			e.Roles[c.Name] = from.role(c, its)
		}
	}
	return e
}

func (s *Subject) role(c story.Controller, set string) lockstep.Role {
	return lockstep.Role{Remote: s.remotes[set], Program: cmp.Or(c.Program, c.Name), Lease: c.Lease}
}

// Elects says that the binding elects a leader where the scenario of a model does.
func (s *Subject) Elects() bool { return s.builder.binding.elects }

// Runner makes runs of a scenario's controllers, for sim.Options, under a set that was built.
func (s *Subject) Runner(set string, controllers ...story.Controller) func(func(time.Time) lockstep.Engine, lockstep.Options) lockstep.Report {
	return s.ensemble(set, controllers).Run
}

// Alone is Runner with processes of its own for each run.
func (s *Subject) Alone(set string, controllers ...story.Controller) func(func(time.Time) lockstep.Engine, lockstep.Options) lockstep.Report {
	e := s.ensemble(set, controllers)
	e.Alone = true
	return e.Run
}

// playsAlong says that a controller is built in, and not the one that a tree stands for.
func playsAlong(c story.Controller) bool { return c.Type != story.TypeTree && c.Variant != "" }

// Serves demands that there is a program for each of a scenario's controllers that come from
// trees. What a binding has not written down is known once it is built.
func (s *Subject) Serves(sc *story.Scenario) error {
	var errs []error
	for _, c := range sc.Controllers {
		if playsAlong(c) {
			continue
		}
		from, _ := s.of(c, "")
		errs = append(errs, from.serves(c))
	}
	return errors.Join(errs...)
}

func (s *Subject) serves(c story.Controller) error {
	programs, err := s.programs()
	if name := cmp.Or(c.Program, c.Name); programs != nil && !slices.Contains(programs, name) {
		return fmt.Errorf("%s: expected a process that %s serves (%s), found %q: a process of another name says what it runs, as in {name: %s, program: %s}",
			c.Pos, s.builder.binding.path, strings.Join(programs, ", "), name, c.Name, cmp.Or(programs...))
	}
	return err
}

func (s *Subject) programs() ([]string, error) {
	if s.builder.binding.programs != nil {
		return s.builder.binding.programs, nil
	}
	for _, r := range s.remotes {
		return r.Programs()
	}
	return nil, nil
}
