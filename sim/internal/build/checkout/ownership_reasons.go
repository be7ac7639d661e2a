package checkout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// A patchReach says what Observe has seen of the code that one patch changes.
type patchReach struct {
	isKnown bool
	// scenarios have reached a changed statement.
	scenarios []string
	// files have changed statements.
	files []string
	// global describes a change that may take effect although no wire is tripped, or is "" if there is none.
	global string
}

// reachOf looks at the pairs of patch sets that differ by only the patch with this index.
func (s *Subject) reachOf(patch int) (r patchReach) {
	for _, name := range slices.Sorted(maps.Keys(s.wired)) {
		w := s.wired[name]
		lacking := Set{has: slices.Clone(w.set.has)}
		lacking.has[patch] = false
		contrast := w.contrastWith(lacking)
		if contrast == nil || len(w.tripped) == 0 {
			continue
		}
		if w.hasGaps {
			return patchReach{}
		}
		r.isKnown = true
		r.global = cmp.Or(r.global, contrast.Global)
		for _, wire := range contrast.Wires {
			r.files = append(r.files, strings.TrimPrefix(wire.Path, s.tree.Dir+"/"))
		}
		for scenario, tripped := range w.tripped {
			if tripsAny(tripped, contrast) {
				r.scenarios = append(r.scenarios, scenario)
			}
		}
	}
	slices.Sort(r.files)
	r.files = slices.Compact(r.files)
	slices.Sort(r.scenarios)
	r.scenarios = slices.Compact(r.scenarios)
	return r
}

// explainInert says why the patch with this index changes no verdict, and what to do.
func (s *Subject) explainInert(patch int) string {
	if reason := explainUnbuilt(s, s.Patches[patch]); reason != "" {
		return reason
	}
	name := shellword.Quote(s.Patches[patch].Name)
	advice := fmt.Sprintf(" Add a scenario that fails without the patch: start it with vmreplay new scenario %s, and pass it with --scenarios%s. "+
		"Or allow the patch with --allow-inert %[1]s", name, s.packAdvice())
	switch r := s.reachOf(patch); {
	case !r.isKnown:
		return "every scenario has the same result with and without it." + advice
	case len(r.scenarios) > 0:
		return "its changed lines ran in " + firstFew(r.scenarios) + ", but no scenario passes or fails because of them." + advice
	case r.global != "":
		return "it changes " + r.global + ", and the gate cannot tell whether a scenario has used that." + advice
	case len(r.files) > 0:
		return "no scenario ran its changed lines in " + firstFew(r.files) + "." + advice
	}
	return "it changes no code that is compiled into the program, so no scenario can run its lines. Allow the patch with --allow-inert " + name
}

func (s *Subject) packAdvice() string {
	if s.pod == "" || s.main != nil { // no pack runs the program
		return ""
	}
	return " (--pack keeps the pack's scenarios)"
}

func firstFew(names []string) string {
	const shown = 3
	return abridge.Join(names, ", ", shown)
}
