package build

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// EnvWithoutPatches names optional patches of libraries, separated by commas, which the builder treats as if they did not
// match. The tests use the variable to show what each patch is needed for.
const EnvWithoutPatches = "VMREPLAY_WITHOUT_PATCHES"

// withheldPatches reads a value of EnvWithoutPatches.
func withheldPatches(list string) (misfits, error) {
	withheld := misfits{}
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		isKnown := false
		for _, p := range libraries.Patches {
			if p.Name == name && p.Necessity != patch.Required {
				withheld[p] = Misfit{Detail: EnvWithoutPatches + " names it"}
				isKnown = true
			}
		}
		if !isKnown {
			return nil, fmt.Errorf("$%s: expected the name of an optional patch of a library, found %q: correct or unset the variable", EnvWithoutPatches, name)
		}
	}
	return withheld, nil
}
