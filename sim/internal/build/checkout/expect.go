package checkout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// Expect returns a copy of a scenario with an explicit expected verdict (the checks that fail) for
// each patch set. The scenario file names only the sets that it cares about:
//
//   - A named set has the verdict that the file gives it.
//   - "without-X: [check]" also applies to every other set that lacks patch X. Such a set fails the
//     checks of all the patches that it lacks.
//   - Any other set passes.
//
// So a scenario names the patch that fixes it once, however many other patches there are. A name
// that is not a set of the patch series is an error. Without a series, the source tree counts as
// lacking every patch that the file names.
func Expect(sc *scenario.Scenario, series []Patch, sets []Set) (*scenario.Scenario, error) {
	if len(series) == 0 {
		series = namedPatches(sc)
		sets = slices.Clone(sets)
		for i := range sets {
			sets[i].has = make([]bool, len(series))
		}
	}
	named := map[string][]string{} // set ID -> the checks that the set fails
	var lacking []missingPatchRule
	for _, r := range sc.Verdicts.Red {
		set, err := parseSet(series, r.Variant)
		if err != nil {
			return nil, fmt.Errorf("%s:%d:%d: %w", r.Pos.File, r.Pos.Line, r.Pos.Column, err)
		}
		named[set.id()] = r.Checks
		if strings.HasPrefix(r.Variant, without) {
			lacking = append(lacking, missingPatchRule{slices.Index(set.has, false), r.Checks})
		}
	}
	for _, name := range sc.Verdicts.Green {
		set, err := parseSet(series, name)
		if err != nil {
			p := sc.Verdicts.Pos
			return nil, fmt.Errorf("%s:%d:%d: %w", p.File, p.Line, p.Column, err)
		}
		named[set.id()] = nil
	}
	out := *sc
	out.Expect = slices.Clone(sc.Expect)
	for i, c := range sc.Expect {
		out.Expect[i].Variants = withAliases(c.Variants, series, sets)
	}
	out.Schedule = slices.Clone(sc.Schedule)
	for i, f := range sc.Schedule {
		out.Schedule[i].Variants = withAliases(f.Variants, series, sets)
	}
	out.Verdicts = scenario.Verdicts{Pos: sc.Verdicts.Pos}
	for _, set := range sets {
		checks, ok := named[set.id()]
		if !ok {
			checks = failingChecks(set, lacking)
		}
		if len(checks) == 0 {
			out.Verdicts.Green = append(out.Verdicts.Green, set.Name)
			continue
		}
		out.Verdicts.Red = append(out.Verdicts.Red, scenario.Red{Variant: set.Name, Checks: checks, Pos: sc.Verdicts.Pos})
	}
	return &out, nil
}

// withAliases adds the names under which some patch sets run. In a series of one patch, for example, all runs as only-X.
func withAliases(names []string, series []Patch, sets []Set) []string {
	all := slices.Clone(names)
	for _, name := range names {
		named, err := parseSet(series, name)
		i := slices.IndexFunc(sets, named.same)
		if err == nil && i >= 0 && !slices.Contains(all, sets[i].Name) {
			all = append(all, sets[i].Name)
		}
	}
	return all
}

// namedPatches returns the patches that a scenario's expected verdicts mention.
func namedPatches(sc *scenario.Scenario) []Patch {
	names := slices.Clone(sc.Verdicts.Green)
	for _, r := range sc.Verdicts.Red {
		names = append(names, r.Variant)
	}
	var all []Patch
	for _, name := range names {
		patch, inverse := strings.CutPrefix(name, without)
		if !inverse {
			if patch, inverse = strings.CutPrefix(name, only); !inverse {
				continue
			}
		}
		if !slices.ContainsFunc(all, func(p Patch) bool { return p.Name == patch }) {
			all = append(all, Patch{Name: patch})
		}
	}
	return all
}

// A missingPatchRule lists the checks that fail in every set that lacks a patch.
type missingPatchRule struct {
	patch  int
	checks []string
}

func failingChecks(set Set, rules []missingPatchRule) []string {
	var checks []string
	for _, r := range rules {
		if !set.has[r.patch] {
			checks = append(checks, r.checks...)
		}
	}
	slices.Sort(checks)
	return slices.Compact(checks)
}

// id identifies a set by its patches, whatever its name.
func (s Set) id() string { return fmt.Sprint(s.has) }
