package suitetest

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// The gate leaves out only the patches whose fallbacks are inside the test binary. Any patch of client-go or
// controller-runtime would compile their importers again.
var patchesWithFallbacks = []string{"ginkgo-specs", "ginkgo-order", "ginkgo-failures"}

func TestTheExampleDoesWithoutEachOptionalPatch(t *testing.T) {
	example := filepath.Join(checkout, "fixtures/examples/suite")
	var tried []string
	for _, p := range libraries.Patches {
		isSelected := night.Enabled() || slices.Contains(patchesWithFallbacks, p.Name)
		if !isSelected || p.Necessity == patch.Required || slices.Contains(tried, p.Name) {
			continue
		}
		tried = append(tried, p.Name)
		t.Run(p.Name, func(t *testing.T) {
			test := func(args ...string) testRun {
				return vmreplayTest(t, example, append([]string{"-vet=off"}, args...)...).with(build.EnvWithoutPatches + "=" + p.Name)
			}
			if night.Enabled() {
				test("./controller").expect(exitOK, "5 passed, 0 failed")
			}
			want := []string{`"An account gets the pull secret of its registry" fails +bug of the controller`, `accounts_test.go:22`}
			if slices.Contains(patchesWithFallbacks, p.Name) {
				want = append(want, "lacks the capability "+string(p.Capability), "3156fee2", `Trigger +the watch event`)
			}
			test("./testdata/races", "-ginkgo.focus=pull secret", "--budget=12").expect(exitFailed, want...)
		})
	}
}

func TestOnlyAnOptionalPatchCanBeWithheld(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": ""})
	for _, name := range []string{"envtest-servers", "ginkgo-spec"} {
		vmreplayTest(t, dir, "--simulate", "./sound").with(build.EnvWithoutPatches+"="+name).expect(exitBadInput, `optional patch of a library, found "`+name)
	}
}
