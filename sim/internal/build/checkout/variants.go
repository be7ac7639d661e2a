package checkout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// ParseAs parses "SET=VARIANT" pairs. Each says that with that patch set, the source tree behaves
// like that variant of a built-in controller model.
func ParseAs(series []Patch, pairs []string) (map[string]string, error) {
	as := map[string]string{}
	for _, pair := range pairs {
		set, variant, ok := strings.Cut(pair, "=")
		if !ok || variant == "" {
			return nil, fmt.Errorf("--as: expected SET=VARIANT, such as all=both, found %q", pair)
		}
		if _, err := parseSet(series, set); err != nil {
			return nil, fmt.Errorf("--as: %w", err)
		}
		as[set] = variant
	}
	return as, nil
}

// As adapts a scenario that was written for a built-in controller model to a source tree: each
// patch set is expected to behave like the variant that the map as gives for it. As also returns
// the sets that are mapped. variants are the variants of the scenario's controller; a mapping to
// any other is an error.
func As(sc *scenario.Scenario, as map[string]string, sets []Set, variants []string) (*scenario.Scenario, []Set, error) {
	var mapped []Set
	variantOf := map[string]string{} // patch set -> variant
	for _, set := range sets {
		variant, ok := as[set.Name]
		if !ok {
			continue
		}
		if !slices.Contains(variants, variant) {
			return nil, nil, nearest.Unknown("--as: unknown variant of "+sc.Type(), variant, variants)
		}
		mapped, variantOf[set.Name] = append(mapped, set), variant
	}
	out := *sc
	out.Verdicts = verdictsAs(sc, mapped, variantOf)
	out.Expect = restrictToSets(sc.Expect, func(c *check.Check) *[]string { return &c.Variants }, mapped, variantOf)
	out.Schedule = restrictToSets(sc.Schedule, func(f *scenario.Fault) *[]string { return &f.Variants }, mapped, variantOf)
	return &out, mapped, nil
}

func verdictsAs(sc *scenario.Scenario, sets []Set, variantOf map[string]string) scenario.Verdicts {
	v := scenario.Verdicts{Pos: sc.Verdicts.Pos}
	for _, set := range sets {
		i := slices.IndexFunc(sc.Verdicts.Red, func(r scenario.Red) bool { return r.Variant == variantOf[set.Name] })
		if i < 0 {
			v.Green = append(v.Green, set.Name)
			continue
		}
		red := sc.Verdicts.Red[i]
		red.Variant = set.Name
		v.Red = append(v.Red, red)
	}
	return v
}

// restrictToSets replaces the variants to which checks or faults are restricted with the
// corresponding patch sets. It drops those whose variants have no patch set.
func restrictToSets[T any](all []T, variants func(*T) *[]string, sets []Set, variantOf map[string]string) []T {
	var kept []T
	for _, one := range all {
		named := variants(&one)
		if len(*named) == 0 {
			kept = append(kept, one)
			continue
		}
		var matching []string
		for _, set := range sets {
			if slices.Contains(*named, variantOf[set.Name]) {
				matching = append(matching, set.Name)
			}
		}
		if *named = matching; len(matching) > 0 {
			kept = append(kept, one)
		}
	}
	return kept
}
