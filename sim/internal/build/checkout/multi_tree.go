package checkout

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A companion is an additional source tree whose controllers take part in the runs, built with one
// of its patch sets.
type companion struct {
	*Subject
	name, set string
}

// Join adds another source tree to the runs, with the name that scenarios use for it and one of its
// patch sets. Closing s also closes other. Join builds nothing.
func (s *Subject) Join(other *Subject, name, set string) error {
	s.others = append(s.others, &companion{other, name, set})
	if _, err := other.Set(set); err != nil {
		return fmt.Errorf("the tree %s: %w", name, err)
	}
	if err := cmp.Or(s.checkSynchronizable(name), other.checkSynchronizable(name)); err != nil {
		return err
	}
	for _, o := range s.others {
		if err := o.checkNoPatchOverlap(other, name); err != nil {
			return err
		}
	}
	return s.checkNoPatchOverlap(other, name)
}

// checkSynchronizable checks that the source tree uses a supported Go version, so that its virtual
// clock can be synchronized with those of other processes.
func (s *Subject) checkSynchronizable(name string) error {
	if s.Warning != "" && !s.isPatched() {
		return fmt.Errorf("cannot add the tree %s: a run of several trees needs a Go version that can be patched: %s", name, s.Warning)
	}
	return nil
}

// checkNoPatchOverlap checks that two source trees in the same directory do not patch the same file
// with different series, which would leave its contents ambiguous.
func (s *Subject) checkNoPatchOverlap(other *Subject, name string) error {
	if s.tree.Dir != other.tree.Dir || samePatches(s.Patches, other.Patches) {
		return nil
	}
	ours, err := apply(s.tree.Dir, s.Patches)
	if err != nil {
		return err
	}
	theirs, err := apply(other.tree.Dir, other.Patches)
	if err != nil {
		return err
	}
	for _, c := range ours {
		if slices.ContainsFunc(theirs, func(o patchedFile) bool { return o.path == c.path }) {
			return fmt.Errorf("%s: patches of the tree %s change this file, and so do those of another tree in the same directory: use one patch series for both, or a separate checkout for each", c.path, name)
		}
	}
	return nil
}

func samePatches(a, b []Patch) bool {
	return slices.EqualFunc(a, b, func(a, b Patch) bool { return a.Path == b.Path })
}

// Joined reports whether Join has added the named source tree with the given patch set.
func (s *Subject) Joined(name, set string) bool { return s.companion(name, set) != nil }

func (s *Subject) companion(name, set string) *companion {
	i := slices.IndexFunc(s.others, func(o *companion) bool { return o.name == name && o.set == set })
	if i < 0 {
		return nil
	}
	return s.others[i]
}

// BuildOthers builds the source trees that Join added.
func (s *Subject) BuildOthers() error {
	for _, o := range s.others {
		if err := o.buildAs(o.name, o.set); err != nil {
			return err
		}
	}
	return nil
}

// buildAs builds one patch set and puts the source tree's name in any error.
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

// RunBeside lets the programs of a cast run the controllers that have a fixed variant. The caller builds and closes the cast.
func (s *Subject) RunBeside(cast Cast) error {
	s.cast = cast
	for _, a := range cast {
		if err := cmp.Or(s.checkSynchronizable(a.Name), a.checkSynchronizable(a.Name), s.checkNoPatchOverlap(a.Subject, a.Name)); err != nil {
			return err
		}
	}
	return nil
}

// actorOf returns the member of the cast that runs a controller, with its patch set, or nil.
func (s *Subject) actorOf(c scenario.Controller) (*Actor, string) {
	if c.Variant == "" {
		return nil, ""
	}
	return s.cast.Of(c, "")
}

// treeOf returns the source tree and patch set that provide a controller, in a run of the given
// set.
func (s *Subject) treeOf(c scenario.Controller, set string) (*Subject, string) {
	if a, own := s.actorOf(c); a != nil {
		return a.Subject, own
	}
	if o := s.companion(c.Tree, c.Variant); o != nil && c.Type == scenario.TypeTree {
		return o.Subject, o.set
	}
	return s, set
}

// ensemble assigns each of a scenario's controllers to the binary of its source tree. Built-in
// controllers run in this process.
func (s *Subject) ensemble(set string, controllers []scenario.Controller) *coordinator.Ensemble {
	e := &coordinator.Ensemble{Remotes: []*coordinator.Remote{s.remotes[set]}, Roles: map[string]coordinator.Role{}}
	for _, c := range controllers {
		if a, _ := s.actorOf(c); a != nil {
			c.Program, _ = a.program(c) // building the cast has reported the error
		} else if isBuiltIn(c) {
			continue
		}
		from, patchSet := s.treeOf(c, set)
		e.Roles[c.Name] = from.role(c, patchSet)
	}
	numberReplicas(e, controllers)
	return e
}

// numberReplicas numbers the processes of an ensemble that compete for the same Lease in their own code.
func numberReplicas(e *coordinator.Ensemble, controllers []scenario.Controller) {
	replicas := map[string]int{} // by Lease
	for _, c := range controllers {
		if role, isReal := e.Roles[c.Name]; isReal && c.ElectsItself() {
			replicas[c.Lease]++
			role.Replica = replicas[c.Lease]
			e.Roles[c.Name] = role
		}
	}
}

func (s *Subject) role(c scenario.Controller, set string) coordinator.Role {
	return coordinator.Role{Remote: s.remoteOf(c, set), Program: cmp.Or(c.Program, c.Name), Lease: c.Lease}
}

// Elects reports whether the binding runs leader election when a scenario written for a built-in
// controller model asks for it.
func (s *Subject) Elects() bool { return s.binding.Elects }

// Runner returns the function, for simulator.Options, that runs a scenario's controllers with a patch
// set. The set must have been built.
func (s *Subject) Runner(set string, controllers ...scenario.Controller) func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report {
	return s.ensemble(set, controllers).Run
}

// Alone is like Runner, but each run gets fresh processes.
func (s *Subject) Alone(set string, controllers ...scenario.Controller) func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report {
	e := s.ensemble(set, controllers)
	e.Alone = true
	return e.Run
}

// isBuiltIn reports whether a controller is a built-in one that no source tree replaces.
func isBuiltIn(c scenario.Controller) bool { return c.Type != scenario.TypeTree && c.Variant != "" }

// Serves checks that there is a program for each of a scenario's controllers that comes from a
// source tree. Program names that are not literals in the binding can be checked only after the
// build.
func (s *Subject) Serves(sc *scenario.Scenario) error {
	var errs []error
	for _, c := range sc.Controllers {
		if a, _ := s.actorOf(c); a != nil || isBuiltIn(c) { // Cast.Serves checks the actors
			continue
		}
		from, _ := s.treeOf(c, "")
		errs = append(errs, from.serves(c), from.checkMode(c, sc.Timeline), checkShellVariables(c, sc.Timeline))
	}
	return errors.Join(errs...)
}

func (s *Subject) serves(c scenario.Controller) error {
	programs, err := s.programs()
	if name := cmp.Or(c.Program, c.Name); programs != nil && !slices.Contains(programs, name) {
		return fmt.Errorf("%s: expected a process that %s serves (%s), found %q: to give a process another name, set its program, as in {name: %s, program: %s}",
			c.Pos, s.binding.Path, strings.Join(programs, ", "), name, c.Name, cmp.Or(programs...))
	}
	return err
}

func (s *Subject) programs() ([]string, error) {
	if s.binding.Programs != nil {
		return s.binding.Programs, nil
	}
	for _, r := range s.remotes {
		return r.Programs()
	}
	return nil, nil
}
