package build

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const tinyMod = "module tiny.example\n\ngo 1.25\n"

// openIn returns a builder with its own cache, and the warnings that it will print.
func openIn(t *testing.T, dir string, flags ...string) (*Builder, *strings.Builder) {
	t.Helper()
	warned.Clear()
	var messages strings.Builder
	b, err := Open(gocmd.Options{Dir: dir, Package: ".", Flags: flags, CacheDir: t.TempDir(), Progress: &messages})
	if err != nil {
		t.Fatal(err)
	}
	b.progress.announceAfter = time.Hour
	t.Cleanup(b.Cache.Release)
	return b, &messages
}

// fileOf returns the file that defines a patch.
func fileOf(p *patch.Patch) string {
	name := strings.ReplaceAll(p.Name, "-", "_") + ".go"
	if p.IsOfGo() {
		return "goruntime/" + name
	}
	return "libraries/" + name
}

func TestEachPatchDescribesItself(t *testing.T) {
	var earlier []string
	for _, p := range slices.Concat(goruntime.Patches, libraries.Patches) {
		if _, err := os.Stat(fileOf(p)); err != nil {
			t.Errorf("expected a file with the name of the patch: %v", err)
		}
		if p.Purpose == "" || p.Necessity == 0 || (p.Capability.Loss() != "") != (p.Necessity == patch.AddsCapability) {
			t.Errorf("%s: expected a purpose, a necessity, and a capability only if it adds one", p.Name)
		}
		for _, other := range []string{p.Needs, p.StandsInFor} {
			if other != "" && !slices.Contains(earlier, other) {
				t.Errorf("%s: expected %s earlier in the list", p.Name, other)
			}
		}
		if !p.IsOfGo() && (p.Necessity == patch.Required) != (p.Name == "envtest-servers") {
			t.Errorf("%s: expected envtest-servers to be the only required patch of a library", p.Name)
		}
		earlier = append(earlier, p.Name)
	}
}

var checkout = flag.String("checkout", "../../../fixtures/examples/suite", "the module whose Go and libraries TestPatchesMatch checks")

// TestPatchesMatch compiles nothing, and lists every patch that does not match. See docs/contributing/patches.md.
func TestPatchesMatch(t *testing.T) {
	b, _ := openIn(t, *checkout)
	suite := &target{files: b.newOverlay(), isSuite: true}
	_, leftOut, err := b.applyPatches(suite, misfits{})
	if err != nil {
		t.Fatal(err)
	}
	checked := map[string]int{}
	for _, p := range b.patchesFor(suite) {
		checked[b.rootOf(p)]++
		if misfit, isLeftOut := leftOut[p]; isLeftOut {
			t.Errorf("the patch in %s, which %s, does not match %s:\n%s", fileOf(p), p.Purpose, b.versionOf(p), misfit.Detail)
		}
	}
	for _, root := range slices.Sorted(maps.Keys(checked)) {
		t.Logf("checked %d against %s", checked[root], root)
	}
}

// Go's build cache shares a package between two builds if they have the same files for it and for its dependencies.
func TestSuitesAndOperatorsShareTheirDependencies(t *testing.T) {
	b, _ := openIn(t, "../../../fixtures/examples/suite")
	ofOperator, err := b.overlayFor(&target{files: b.newOverlay()})
	if err != nil {
		t.Fatal(err)
	}
	ofSuite, err := b.overlayFor(&target{files: b.newOverlay(), isSuite: true})
	if err != nil {
		t.Fatal(err)
	}
	overlayFlag, err := ofSuite.flag()
	if err != nil {
		t.Fatal(err)
	}
	shared, err := b.Go.List(overlayFlag, "-deps", "-json=Dir,GoFiles", "sigs.k8s.io/controller-runtime")
	if err != nil {
		t.Fatal(err)
	}
	patchedInLibraries := 0
	for _, p := range shared {
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			if ofOperator.replace[path] != ofSuite.replace[path] {
				t.Errorf("%s differs between an operator and a suite", path)
			}
			if ofSuite.nameOf(path) != "" && strings.HasPrefix(path, aliasFolder(b)) {
				patchedInLibraries++
			}
		}
	}
	if patchedInLibraries == 0 {
		t.Error("expected patched files of libraries among the compared ones, found none")
	}
}

func TestAnUntestedGoGetsOneWarning(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod})
	if _, messages := openIn(t, dir); messages.Len() > 0 {
		t.Errorf("expected no warning for the installed Go, found %q", messages)
	}
	buildtest.WrapGo(t, `if [ "$1" = env ]; then "$go" "$@" | sed 's/"GOVERSION": "[^"]*"/"GOVERSION": "go1.99rc1"/'; exit; fi`)
	b, messages := openIn(t, dir)
	if _, err := New(b.Go, messages); err != nil || b.CheckUntestedGo() != nil {
		t.Fatal(err, b.CheckUntestedGo())
	}
	if strings.Count(messages.String(), "warning: vmreplay has not been tested with go1.99rc1, only with "+goruntime.TestedVersions) != 1 {
		t.Errorf("expected one warning, found %q", messages)
	}
	t.Setenv("GOROOT", buildtest.ChangedGo(t, map[string]func(string) string{"src/database/sql/sql.go": buildtest.Replacing("OpenDB(", "OpenPool(")}))
	b, _ = openIn(t, dir)
	if err := b.CheckUntestedGo(); err == nil || !strings.Contains(err.Error(), "required patch sql-stubs does not match go1.99rc1") {
		t.Errorf("expected the mismatch before any build, found %v", err)
	}
}
