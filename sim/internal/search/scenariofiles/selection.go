package scenariofiles

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// All is the value of --variant and --real that selects everything.
const All = "all"

// A Selection holds the flags that choose scenarios and variants.
type Selection struct {
	CodeSource
	Controller, Variant, Label string
	// DefaultVariant reports that the user did not choose Variant.
	DefaultVariant bool
	// EverySet runs every patch set of a source tree, not only Variant.
	EverySet bool
	// WithPack adds all scenarios of the checkout's pack to the selected ones.
	WithPack bool
}

// ControllerTypes returns the types of the built-in controllers.
func ControllerTypes() (types []string) {
	for _, s := range packs.Simulator().Subjects() {
		types = append(types, s.Type)
	}
	return types
}

// UnknownValue returns the error for a flag value that is not one of valid.
func UnknownValue(flag, what, got string, valid []string) error {
	return nearest.Unknown(flag+": unknown "+what, got, valid)
}

// Validate checks Controller and Variant against the built-in controllers.
func (s *Selection) Validate() error {
	if err := s.validateController(); err != nil {
		return err
	}
	switch s.Variant {
	case All:
		return nil
	case "":
		return errors.New(`required flag "variant" not set: vmreplay list --variants names the variants of each controller`)
	}
	var valid []string
	for _, subject := range packs.Simulator().Subjects() {
		if s.Controller == "" || s.Controller == subject.Type {
			valid = append(valid, subject.Variants...)
		}
	}
	if !slices.Contains(valid, s.Variant) {
		return UnknownValue("--variant", "variant", s.Variant, append(valid, All))
	}
	return nil
}

// validateFor is like Validate, but needs no variant if every scenario has only one.
func (s *Selection) validateFor(scenarios []*run.LoadedScenario) error {
	if s.Variant == "" && !slices.ContainsFunc(scenarios, func(sc *run.LoadedScenario) bool { return len(sc.Variants()) > 1 }) {
		s.Variant = All
	}
	return s.Validate()
}

func (s *Selection) validateController() error {
	if known := append(ControllerTypes(), run.TypeTree); s.Controller != "" && !slices.Contains(known, s.Controller) {
		return UnknownValue("--controller", "type of controller", s.Controller, known)
	}
	return nil
}

// Plan selects the cases in paths and builds the source trees that they need. With --tree, that
// tree runs all scenarios.
func (s *Selection) Plan(paths []string) (*Plan, error) {
	if s.Trees.RealChoice().IsAny() {
		return s.planWithCast(paths, s.addRealCases)
	}
	loaded, err := s.Load(paths)
	if err != nil {
		return nil, err
	}
	scenarios, err := s.Filter(loaded)
	if err != nil {
		return nil, err
	}
	if s.Trees.Dir != "" {
		return s.planTree(scenarios, nil)
	}
	p := &Plan{}
	if slices.ContainsFunc(scenarios, func(sc *run.LoadedScenario) bool { return sc.Type() == run.TypeTree }) {
		p, err = s.planTree(scenarios, nil)
	} else if err = s.validateFor(scenarios); err == nil && s.Trees.File != "" {
		s.Trees.warn("only models run, and no source tree of %s: add --real all to run the trees instead", s.Trees.File)
	}
	if err != nil {
		return nil, err
	}
	if err := s.Trees.checkNamesBesideModels(scenarios); err != nil {
		p.Close()
		return nil, err
	}
	for _, sc := range scenarios {
		p.Cases = append(p.Cases, s.modelCases(sc)...)
	}
	if len(p.Cases) == 0 {
		return nil, s.noMatch(loaded)
	}
	p.noteLeftOut(scenarios)
	return p, nil
}

func (s *Selection) planTree(scenarios []*run.LoadedScenario, cast checkout.Cast) (p *Plan, err error) {
	subject, err := s.Trees.open(nil, scenarios, cast)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.Trees.discard(subject)
		}
	}()
	sets := subject.Sets
	if !s.EverySet {
		set := cmp.Or(s.Variant, checkout.All)
		if len(subject.Patches) == 0 && set == checkout.All {
			set = checkout.None
		}
		chosen, err := subject.Set(set)
		if err != nil {
			return nil, fmt.Errorf("--variant: %w", err)
		}
		sets = []checkout.Set{chosen}
		if len(subject.Patches) > 0 && s.DefaultVariant {
			s.Trees.warn("running the tree with all its patches: --variant selects another patch set, and matrix and gate run every set")
		}
	}
	cases, err := s.Trees.build(subject, cast, sets, scenarios)
	if subject.Warning != "" {
		s.Trees.warn("%s", subject.Warning)
	}
	p = &Plan{Cases: cases, Subject: subject, shared: s.Trees.Shared != nil}
	p.noteLeftOut(scenarios)
	return p, err
}

// Filter returns the scenarios that match Controller and Label. It fails if none does.
func (s *Selection) Filter(loaded []*run.LoadedScenario) ([]*run.LoadedScenario, error) {
	matching := slices.DeleteFunc(slices.Clone(loaded), func(sc *run.LoadedScenario) bool { return !s.matches(sc) })
	if len(matching) == 0 {
		return nil, s.noMatch(loaded)
	}
	return matching, nil
}

// noMatch explains why the selection is empty.
func (s *Selection) noMatch(loaded []*run.LoadedScenario) error {
	if err := s.validateController(); err != nil {
		return err
	}
	if known := labels(loaded); s.Label != "" && !slices.Contains(known, s.Label) {
		return UnknownValue("--label", "label", s.Label, known)
	}
	text := "no scenario matches"
	for _, flag := range [][2]string{{"controller", s.Controller}, {"variant", s.Variant}, {"label", s.Label}} {
		if flag[1] != "" && flag[1] != All {
			text += " --" + flag[0] + " " + flag[1]
		}
	}
	return errors.New(text)
}

// labels returns the sorted labels of the scenarios.
func labels(scenarios []*run.LoadedScenario) []string {
	var known []string
	for _, sc := range scenarios {
		known = append(known, sc.Metadata.Labels...)
	}
	slices.Sort(known)
	return slices.Compact(known)
}

func (s *Selection) matches(sc *run.LoadedScenario) bool {
	return (s.Controller == "" || s.Controller == sc.Type()) && (s.Label == "" || slices.Contains(sc.Metadata.Labels, s.Label))
}

// modelCases returns the selected cases of a scenario for a built-in controller.
func (s *Selection) modelCases(sc *run.LoadedScenario) (cases []PlannedRun) {
	if !s.matches(sc) {
		return nil
	}
	for _, variant := range sc.Variants() {
		if s.Variant == All || s.Variant == variant {
			cases = append(cases, PlannedRun{Scenario: sc, Variant: variant, Flags: s.ModelFlags()})
		}
	}
	return cases
}
