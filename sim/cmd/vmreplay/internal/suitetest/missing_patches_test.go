package suitetest

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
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
				plain := test("./...")
				if p.Capability == capability.Certificates { // a started program rejects those of an earlier date
					plain.expect(exitInconclusive, "TestProgramUsesTheCluster fails .* without certificates")
					plain = vmreplay(t, example, "test", "-vet=off", "./...").with(build.EnvWithoutPatches + "=" + p.Name)
				}
				plain.expect(exitOK, `\d+ passed, 0 failed, 0 skipped`)
			}
			class := "bug of the controller"
			if p.Capability == capability.QueueTracing || p.Capability == capability.Resync { // the blame lacks a control run
				class = "undecided race"
			}
			want := []string{`"An account gets the pull secret of its registry" fails +` + class, `accounts_test.go:22`}
			if slices.Contains(patchesWithFallbacks, p.Name) {
				want = append(want, "lacks the capability "+string(p.Capability))
			}
			if p.Capability != capability.CacheReads { // the ID digests the line of the stale read
				want = append(want, "3156fee2", `Trigger +the watch event`)
			}
			test("./testdata/races", "-ginkgo.focus=pull secret", "--budget=12").expect(exitFailed, want...)
		})
	}
}

const testsOfLeaks = `package leaks

import (
	"testing"

	"go.uber.org/goleak"
)

func TestNoLeak(t *testing.T) { goleak.VerifyNone(t) }

func TestOther(t *testing.T) {}
`

func TestAFailureThatAMissingPatchMayCauseHasNoVerdict(t *testing.T) {
	dir := copyOfFixture(t, "testdata/runner")
	write(t, dir, map[string]string{"leaks/leaks_test.go": testsOfLeaks})
	test := func(args ...string) testRun {
		return vmreplayTest(t, dir, append([]string{"--simulate", "-vet=off", "./leaks"}, args...)...)
	}
	const without = build.EnvWithoutPatches + "=goleak-filter"
	const reason = "vmreplay has built the suite without leak-checks"
	test().expect(exitOK, "2 passed")
	for range 2 {
		test().with(without).expect(exitInconclusive, "TestNoLeak fails in .* after "+reason, "reports those of the simulation")
	}
	test("--budget=1").with(without).expect(exitInconclusive, "TestNoLeak")
	test("-run=TestOther").with(without).expect(exitOK, "1 passed", "lacks the capability leak-checks")
}

func TestOnlyAnOptionalPatchCanBeWithheld(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": ""})
	for _, name := range []string{"envtest-servers", "ginkgo-spec"} {
		vmreplayTest(t, dir, "--simulate", "./sound").with(build.EnvWithoutPatches+"="+name).expect(exitBadInput, `optional patch of a library, found "`+name)
	}
}
