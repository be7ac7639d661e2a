package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// newChoosyRepository returns the fixture with more ways to run it. All of them share one build.
//
//   - The mistake "shops" requires the flag --shop, "retired" requires --inspect without saying so, and "picky"
//     ignores Widgets that are not named main.
//   - --inspect runs other code, which trusts a stale cache. --preview runs other code, and writes nothing.
//   - --explain prints the help and exits.
func newChoosyRepository(t *testing.T, mistake string) *repository {
	r := newSmallRepository(t, mistake)
	steps := strings.Repeat("\tif w.Metadata.Name != w.Kind {\n\t\tinspected++\n\t}\n", 45)
	r.write("cmd/modes.go", `package main

import (
	"flag"
	"log"
	"os"
)

var (
	shop      = flag.String("shop", "", "URL of the supplier")
	inspect   = flag.Bool("inspect", false, "")
	preview   = flag.Bool("preview", false, "")
	explain   = flag.Bool("explain", false, "")
	inspected int
)

func (o *operator) start() {
	switch {
	case *explain:
		flag.Usage()
		os.Exit(0)
	case o.mistake == "shops" && *shop == "":
		log.Fatal("the URL of the supplier is required")
	case *inspect:
		o.mistake = "stale"
	case o.mistake == "retired":
		log.Fatal("the old controllers are gone")
	}
}

func (o *operator) ignores(w object) bool {
	if *inspect || *preview {
`+steps+`	}
	return *preview || o.mistake == "picky" && w.Metadata.Name != "main"
}
`)
	r.replace("cmd/main.go", "flag.Parse()", "flag.Parse()\n\to.start()")
	r.replace("cmd/widgets.go", "case !ok:", "case !ok || o.ignores(w):")
	return r
}

// A mode that reaches other code is searched, and its finding replays in that mode. Neither a flag that ends the
// program nor one that holds its writes back becomes a mode.
func TestTrySearchesAMode(t *testing.T) {
	r := newChoosyRepository(t, "shops")
	r.write("README.md", "Run `cmd --shop https://localhost:8443/parts`.\n")
	kept := r.path("vmreplay")
	out := expect(t, []string{"try", r.dir, "--jobs", "1", "--histories", "0", "--budget", "3", "--keep", kept,
		"--scenario", "widget-created,widget-inspect-created"}, exitFailed,
		"the argument --shop=https://shop.default.svc:8443/parts, as in README.md",
		"skipped    the mode --explain: operator ended by itself",
		"the mode --inspect, in which the operator runs other code for Widget",
		"searched   widget-created: 3 schedules, 0 failed", "widget-inspect-created", "; the mode --inspect")
	if strings.Contains(out, "preview") || strings.Contains(out, "cached-lists") {
		t.Errorf("want no other mode, got\n%s", out)
	}
	found, _ := filepath.Glob(filepath.Join(kept, "found", "widget-inspect-*.yaml"))
	if len(found) == 0 {
		t.Fatalf("want a saved finding of the mode, got\n%s", out)
	}
	expect(t, []string{"run", found[0], "--trees", filepath.Join(kept, "trees.yaml"), "--repeat", "2"}, exitFailed, "no-more-than-needed")
}

func TestTryNamesAnArgumentThatEndsTheProgram(t *testing.T) {
	r := newChoosyRepository(t, "")
	out := r.try("--budget 1 -- --explain --cached-lists", exitBadInput, "--explain makes the operator exit; it starts without this argument")
	if strings.Contains(out, "the argument --") {
		t.Errorf("want no value for the flags that the help lists, got\n%s", out)
	}
}

func TestTryAddsTheSwitchThatStartsTheProgram(t *testing.T) {
	newChoosyRepository(t, "retired").try(onlyCreation+" -- --explain=false --preview=false --hooks=false", exitOK,
		"the argument --inspect, without which the operator exits\n  its last log line: ", "ran        widget-created:")
}

// noModes sets every switch of the choosy fixture.
const noModes = " -- --inspect=false --preview=false --explain=false --hooks=false --cached-lists=false"

// withoutMistake is a second installation, which turns the mistake off.
const withoutMistake = `resources: [../manager]
patches:
  - target: {kind: Deployment}
    patch: '[{"op": "replace", "path": "/spec/template/spec/containers/0/env/0/value", "value": "none"}]'
`

func TestTryChoosesANameOrAnInstallation(t *testing.T) {
	r, kept := newChoosyRepository(t, "picky"), t.TempDir()
	r.write("config/full/kustomization.yaml", withoutMistake)
	r.try(onlyCreation+" --keep "+kept+noModes, exitOK, "replaced   the installation config/manager with config/full")
	if text := readFile(t, filepath.Join(kept, "scenarios/widget-created.yaml")); !strings.Contains(text, "name: example-0") {
		t.Errorf("want the parts of the sample under its own name, got\n%s", text)
	}
	r.write("vmreplay.yaml", projectHeader+"answers: [{installation: config/manager}]\n")
	out := r.try(onlyCreation+noModes, exitOK, "installed  by config/manager", "with 1 answer", "the name main for the Widget example")
	if strings.Contains(out, "the mode") {
		t.Errorf("want no mode for the flags that the user has set, got\n%s", out)
	}
}

func TestInitChoosesANameOrAnInstallation(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestTryChoosesANameOrAnInstallation covers the same choices in try")
	}
	r := newChoosyRepository(t, "picky")
	initialize := func(flags string, texts ...string) string {
		return expect(t, append([]string{"init", r.dir}, strings.Fields(flags+noModes)...), exitOK, texts...)
	}
	r.write("config/full/kustomization.yaml", withoutMistake)
	if out := initialize("--installation config/manager", "the name main for the Widget example"); strings.Contains(out, "the mode") {
		t.Errorf("want no mode for the flags that the user has set, got\n%s", out)
	}
	initialize("", "installed  by config/manager", "with 1 answer") // the flag is stored
	r.replace("vmreplay.yaml", "answers:\n  - installation: config/manager\n", "")
	initialize("", "replaced   the installation config/manager with config/full")
	if text := r.read("vmreplay/scenarios/widget-created.yaml"); !strings.Contains(text, "name: example-0") {
		t.Errorf("want the parts of the sample under its own name, got\n%s", text)
	}
}
