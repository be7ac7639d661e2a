package packs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// oldRelease holds unchanged files of release 464d807.
const oldRelease = "../../../fixtures/releases/464d807"

// A correction is a commit that brought a model closer to the real controller and thereby changed
// the verdict of a scenario of release 464d807. fixtures/releases/UPGRADING.md gives the reason for each.
type correction struct {
	commit      string
	variants    []string // the controller variants whose verdict changed; nil means all
	failed      []string // the checks that these variants fail now
	oldFixtures bool     // the verdict changed only with that release's own fixtures
}

var allButWake = []string{"none", "scheduling-retry", "target-pod-retry", "both"}

var corrections = map[string]correction{
	// A restarted Kube-OVN does not watch migrations for its first ten seconds.
	"k7-finished-migration-replayed-last": {commit: "674cfa0", variants: allButWake},
	"k7-restart-heals":                    {commit: "674cfa0", variants: allButWake[:3], failed: []string{"set-up"}},
	"restart-in-scheduled":                {commit: "674cfa0", variants: allButWake},
	"restart-in-succeeded":                {commit: "674cfa0", variants: allButWake, failed: []string{"port-follows"}},
	// Kube-OVN deletes the port of an instance without a VirtualMachine when one of its pods goes.
	"k6-older-pod-deleted": {commit: "74f9a66", variants: allButWake, failed: []string{"options-hold", "options-stay"}, oldFixtures: true},
	"two-migrations":       {commit: "74f9a66", variants: allButWake, failed: []string{"is-set-up-back", "port-follows", "set-up-back"}, oldFixtures: true},
	// Kube-OVN may pick another one of several target pods on each retry.
	"second-target-pod": {commit: "a2dbc3b", variants: []string{"scheduling-retry", "both"}, failed: []string{"follows-the-hand-over", "is-set-up"}},
	// Deckhouse's reason is VirtualMachineClassNotReady, not ClassNotReady.
	"class-does-not-exist": {commit: "a2dbc3b", failed: []string{"reports"}},
	// KubeVirt counts a VMI that is deleted at once as the answer to its start request.
	"stopped-during-the-restart": {commit: "7f25201",
		variants: []string{"node-selector", "vm-placement", "placement", "node-selector-ee", "vm-placement-ee", "placement-ee"}},
}

// TestVerdictsOfOldRelease runs every variant of the 110 scenarios of the built-in controllers.
// hack/bats/upgrade.bats runs those that need a source tree.
func TestVerdictsOfOldRelease(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestSampledVerdictsOfOldRelease runs a sample")
	}
	checkOldRelease(t, false)
}

// TestSampledVerdictsOfOldRelease loads all of those scenarios with both sets of fixtures. It runs the corrected
// ones, and a third of the others.
func TestSampledVerdictsOfOldRelease(t *testing.T) { checkOldRelease(t, true) }

// sampledVariants returns the variants under which the sample runs the scenario with an index. Every third scenario
// runs, and they take the two sets of fixtures in turn, and also the variants. A corrected scenario runs with both sets
// under a changed variant.
func sampledVariants(s *run.LoadedScenario, index int, oldFixtures bool) []string {
	variants := s.Variants()
	if c, corrected := corrections[s.Metadata.Name]; corrected {
		if c.variants != nil {
			variants = c.variants
		}
	} else if index%3 != 0 || oldFixtures != (index%2 == 0) {
		return nil
	}
	return []string{variants[index/2%len(variants)]}
}

func checkOldRelease(t *testing.T, sample bool) {
	inPlace, elsewhere := filepath.Join(oldRelease, "scenarios"), t.TempDir()
	if err := os.CopyFS(elsewhere, os.DirFS(inPlace)); err != nil {
		t.Fatal(err)
	}
	t.Run("with its own fixtures", func(t *testing.T) { checkOldVerdicts(t, inPlace, true, sample) })
	t.Run("with the built-in fixtures", func(t *testing.T) { checkOldVerdicts(t, elsewhere, false, sample) })
}

func checkOldVerdicts(t *testing.T, dir string, oldFixtures, sample bool) {
	all, err := packs.Simulator().Load(dir)
	if err != nil || len(all) != 110 {
		t.Fatalf("loaded %d scenarios, want 110: %v", len(all), err)
	}
	for i, s := range all {
		c, corrected := corrections[s.Metadata.Name]
		corrected = corrected && (oldFixtures || !c.oldFixtures)
		variants := s.Variants()
		if sample {
			variants = sampledVariants(s, i, oldFixtures)
		}
		for _, variant := range variants {
			want := s.Expected(variant)
			if corrected && (c.variants == nil || slices.Contains(c.variants, variant)) {
				if slices.Equal(want, c.failed) {
					t.Errorf("%s, variant %s: the correction does not change the verdict", s.Metadata.Name, variant)
				}
				want = c.failed
			}
			if r := sim.Run(t, s, variant, sim.Options{Seed: 1}); r.Status != run.Judged || !slices.Equal(r.Failed(), want) {
				t.Errorf("%s, variant %s: %s, failed %v, want %v", s.Metadata.Name, variant, r.Status, r.Failed(), want)
			}
		}
	}
}

func TestCorrectionsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../fixtures/releases/UPGRADING.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(page), "\n")
	for name, c := range corrections {
		if !slices.ContainsFunc(lines, func(l string) bool { return strings.Contains(l, name+"`") && strings.Contains(l, c.commit) }) {
			t.Errorf("fixtures/releases/UPGRADING.md has no row for %s and commit %s", name, c.commit)
		}
	}
}

// TestOldPathsOfBuiltInScenarios checks that each path that was built into the release leads to
// exactly one built-in scenario, and no two paths to the same.
func TestOldPathsOfBuiltInScenarios(t *testing.T) {
	paths, err := fs.Glob(os.DirFS(oldRelease), "scenarios/*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	sources, err := packs.Simulator().Sources(paths...)
	if err != nil || len(sources) != 110 {
		t.Fatalf("found %d scenarios, want 110: %v", len(sources), err)
	}
	for _, s := range sources {
		if _, err := fs.Stat(scenarios.FS, s.Name); err != nil {
			t.Errorf("%s is not built in", s.Path())
		}
	}
}

func TestOneNoteForOldNames(t *testing.T) {
	all, err := packs.Simulator().Load(filepath.Join(oldRelease, "scenarios/kvvm"), "scenarios/kvvm/recreate-under-*.yaml")
	if err != nil || len(all) != 74 {
		t.Fatalf("loaded %d scenarios, want 74: %v", len(all), err)
	}
	var used []migrate.Deprecation
	for _, s := range all {
		used = append(used, s.Deprecations...)
	}
	const want = `note: these deprecated names still work; see docs/upgrading.md:
  controller type "kvvm" is now "deckhouse"
  directory "kvvm" is now "deckhouse"
  kind "VirtualMachine" is now "VirtualMachine.kubevirt.io"
  kind "DeckhouseVirtualMachine" is now "VirtualMachine.virtualization.deckhouse.io"
  a VirtualMachine.virtualization.deckhouse.io now needs spec.blockDeviceRefs (a default was added)
  a VirtualMachineClass now needs status.phase (a default was added)
`
	if diff := cmp.Diff(want, migrate.DeprecationNote(used)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestBuiltInScenariosUseNoOldNames(t *testing.T) {
	all, err := packs.Simulator().Load()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		if len(s.Deprecations) > 0 {
			t.Errorf("%s: %v", s.Pos.File, s.Deprecations)
		}
	}
}

// TestVocabularyOfOldRelease uses every controller type, fake, setting, kind, function and fixture
// that the release's language reference lists in its tables.
func TestVocabularyOfOldRelease(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(oldRelease, "language.md.txt"))
	if err != nil {
		t.Fatal(err)
	}
	// The key is the first column of a table's header; $1, $2, ... are the cells of a row.
	uses := map[string]string{
		"Type":     "controllers: [{name: c, type: $1}]",
		"Stand-in": "given: {standIns: [$1]}\nexpect: [{name: a, quiet: {process: $2, from: 1s}}]",
		"Setting":  "given: {settings: {$1: $2}}",
		"Kind":     "expect: [{name: a, rate: {kind: $1, atMost: 1, per: 1s}}, {name: b, never: '$3 in $4'}]",
		"Fixture":  "given: {fixtures: [$1]}",
	}
	file, use, rows := filepath.Join(t.TempDir(), "old.yaml"), "", 0
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(strings.ReplaceAll(line, "`", ""), " | ")
		first, isRow := strings.CutPrefix(cells[0], "| ")
		if !strings.HasPrefix(line, "| `") {
			if isRow && first != "---" {
				use = uses[first]
			}
			continue
		}
		rows++
		text := strings.ReplaceAll(use, "$1", first)
		for i, cell := range cells[1:] {
			text = strings.ReplaceAll(text, "$"+strconv.Itoa(i+2), strings.TrimSuffix(cell, " |\n"))
		}
		text = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: old}\n" + text
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := packs.Simulator().Load(file); err != nil || use == "" {
			t.Errorf("%v\n%s", err, text)
		}
	}
	if rows != 60 {
		t.Errorf("found %d rows, want 60", rows)
	}
}
