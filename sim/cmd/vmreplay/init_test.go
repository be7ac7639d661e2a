package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// After init, commands need no flags in any folder of the repository. A second init changes nothing.
func TestInit(t *testing.T) {
	r := newRepository(t, "").withoutEdits()
	r.write("Makefile", "build:\n\tgo build -tags=widgets ./cmd\n")
	r.replace("go.mod", "go 1.25", "go 1.24.0")
	expect(t, []string{"init", r.dir, "--", "-hooks=false"}, exitOK, "vmreplay try --baseline vmreplay/baseline.yaml")
	for file, texts := range map[string][]string{
		".github/workflows/vmreplay.yaml":        {`go-version: "1.27"`, "vmreplay run --strict", "vmreplay diff --baseline vmreplay/baseline.yaml"},
		"vmreplay.yaml":                          {`hooks.widgets.svc:443: "9443"`, "buildFlags: [-tags=widgets]", "- -hooks=false\n", "crds: [config/crd]"},
		"vmreplay.guesses.yaml":                  {"from: config/samples/widget.yaml", "guess: Secret default/label", "text: name"},
		"vmreplay/scenarios/widget-created.yaml": {"name: no-more-than-needed", "name: same-end", "../../config/crd"},
	} {
		for _, text := range texts {
			if !strings.Contains(r.read(file), text) {
				t.Errorf("want %q in %s:\n%s", text, file, r.read(file))
			}
		}
	}
	first := r.files()
	t.Chdir(r.path("cmd"))
	expect(t, []string{"list"}, exitOK, "widget-created")
	run := func(jobs string) string {
		return expect(t, []string{"run", "--format", "json", "--jobs", jobs}, exitOK)
	}
	if diff := cmp.Diff(run("1"), run("3")); diff != "" {
		t.Errorf("the results differ (-1 job +3 jobs):\n%s", diff)
	}
	t.Run("again without arguments", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: the next line repeats init with its arguments")
		}
		expect(t, []string{"init"}, exitOK)
	})
	expect(t, []string{"init", "..", "--", "-hooks=false"}, exitOK)
	keep := []string{"try", "--jobs", "1", "--histories", "0", "--budget", "1", "--keep", "../vmreplay"}
	expect(t, append(keep, "--scenario", "widget-created"), exitOK)
	t.Run("try keeps all scenarios", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: the previous line keeps one scenario")
		}
		expect(t, keep, exitOK)
	})
	if diff := cmp.Diff(first, r.files()); diff != "" {
		t.Errorf("repeating init and try changed files:\n%s", diff)
	}
}

// The example of the tutorial has envtest suites, and no main function.
func TestInitWithOnlySuites(t *testing.T) {
	r := &repository{t, filepath.Join(t.TempDir(), "suite")}
	if err := os.CopyFS(r.dir, os.DirFS("../../../fixtures/examples/suite")); err != nil {
		t.Fatal(err)
	}
	const workflow, command = ".github/workflows/vmreplay.yaml", "vmreplay test --suites --strict -- make test"
	expect(t, []string{"init", "--suites", "--no-run", r.dir}, exitOK, "Commit "+workflow, command,
		"vmreplay test --suites --base HEAD^ -- make test", "vmreplay test --suites --for 15m -- make test")
	text := r.read(workflow)
	needsOperator := strings.Contains(text, "vmreplay run") || strings.Contains(text, "vmreplay diff")
	if needsOperator || !strings.Contains(text, command) {
		t.Errorf("want a workflow that runs only the suites, got\n%s", text)
	}

	r.write("main.go", "package main\n\nfunc main() {}\n")
	before := r.files()
	expect(t, []string{"init", "--suites", "--no-run", r.path("controller")}, exitOK, command)
	expect(t, []string{"init", "--no-run", r.dir}, exitBadInput, "--no-run: expected --suites")
	expect(t, []string{"init", "--suites", "--kind", "Pass", r.dir}, exitBadInput, "found --kind")
	expect(t, []string{"init", "--suites", t.TempDir()}, exitBadInput, "whose tests use envtest, found none")
	expect(t, []string{"init", t.TempDir()}, exitBadInput, "found no main function")
	if diff := cmp.Diff(before, r.files()); diff != "" {
		t.Errorf("files changed:\n%s", diff)
	}
}

// In either order, try --keep and init leave a repository in which run replays the finding.
func TestInitAndKeepInAnyOrder(t *testing.T) {
	for _, name := range []string{"keep first", "init first"} {
		t.Run(name, func(t *testing.T) {
			if !night.Enabled() && name == "init first" {
				t.Skip("nightly: searches every scenario")
			}
			r := newSmallRepository(t, "stale").withFlag("-cached-lists=false")
			t.Chdir(r.dir)
			const keep = "--budget 3 --keep vmreplay"
			if name == "keep first" {
				r.try(keep+" --scenario widget-created -- -hooks=false", exitFailed)
				expect(t, []string{"init"}, exitOK, "the arguments of an earlier try --keep")
				if text := r.read("vmreplay.yaml"); strings.Count(text, "-hooks=false") != 1 {
					t.Errorf("want the argument once, got\n%s", text)
				}
			} else {
				expect(t, []string{"init"}, exitOK)
				r.try(keep, exitFailed)
			}
			t.Run("the go command", func(t *testing.T) {
				if !night.Enabled() {
					t.Skip("nightly: go vet analyzes the standard library")
				}
				shell(t, "go test -vet=off ./... && go vet ./... && GOFLAGS=-mod=mod GOPROXY=off go mod tidy -diff", exitOK)
			})
			expect(t, []string{"run"}, exitFailed, "no-more-than-needed")
			expect(t, []string{"explore", "vmreplay/scenarios/widget-created.yaml", "--jobs", "1", "--budget", "4"}, exitFailed, duplicate)
			// A budget of 1 searches nothing, so only the saved finding can fail this.
			r.try("--budget 1", exitFailed, "this is a saved finding")
			saved, _ := filepath.Glob("vmreplay/found/*.yaml")
			if len(saved) != 1 || !strings.Contains(r.read(saved[0]), "../../config/crd") {
				t.Fatalf("want one finding that uses the repository's CRDs, got %q", saved)
			}
			r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
			expect(t, []string{"run"}, exitOK, "the saved schedule no longer applies")

			// A saved finding that no longer loads costs no other result.
			r.replace(saved[0], "size: 1", "sise: 1")
			r.try("--budget 1 --format summary", exitBadInput, "0 new, 0 known", "correct or delete it")
		})
	}
}

// The user's edits survive init and try --keep, and try uses them together with later changes of
// the installation.
func TestInitKeepsEdits(t *testing.T) {
	r := newSmallRepository(t, "").withFlag("-cached-lists=false")
	t.Chdir(r.dir)
	r.write("vmreplay.yml", "# Ours.\napiVersion: vmreplay/v1alpha1\nkind: Project\nsystems: [{host: shop.example, routes: [{get: /parts}]}] # the shop\n")
	expect(t, []string{"init"}, exitOK)
	r.replace("vmreplay.yml", "      env:\n", "      env:\n        REGION: north # for the shop\n")
	const scenario = "vmreplay/scenarios/widget-deleted.yaml"
	r.replace(scenario, "expect:\n", "expect:\n  - {name: no-widget, never: 'widget(\"default/example\") != null'}\n")
	edited := r.read(scenario)
	r.replace(managerFile, "args: [", "args: [-hooks=false, ")
	expect(t, []string{"try", "--jobs", "1", "--histories", "0", "--budget", "1", "--keep", "vmreplay"}, exitFailed,
		"1. The check no-widget fails", "kept       "+scenario, "the installation has changed since init", "with changes from vmreplay.yml")
	expect(t, []string{"init"}, exitOK, "kept       "+scenario)
	if got := r.read(scenario); got != edited {
		t.Errorf("the edited scenario was replaced:\n%s", got)
	}
	for _, text := range []string{"# Ours.", "# the shop", "REGION: north # for the shop", "-hooks=false", "findings: vmreplay/found"} {
		if !strings.Contains(r.read("vmreplay.yml"), text) {
			t.Errorf("want %q in\n%s", text, r.read("vmreplay.yml"))
		}
	}
	r.write("vmreplay.yaml", r.read("vmreplay.yml"))
	before := r.files()
	for _, command := range []string{"init", "try", "run"} {
		expect(t, []string{command}, exitBadInput, "vmreplay.yml", "vmreplay.yaml")
	}
	if diff := cmp.Diff(before, r.files()); diff != "" {
		t.Errorf("bad input changed files:\n%s", diff)
	}
}

// try relearns its checks from the current code, so it also has to apply those that init recorded.
func TestTryAppliesTheRecordedChecks(t *testing.T) {
	r := newPlainRepository(t, "")
	t.Chdir(r.dir)
	expect(t, []string{"init"}, exitOK)
	t.Run("init keeps them if the build fails", func(t *testing.T) {
		r.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
		defer os.Remove(r.path("cmd/broken.go"))
		before := r.files()
		expect(t, []string{"init", r.dir}, exitBadInput, "the operator did not run", "undefined: missing")
		if diff := cmp.Diff(before, r.files()); diff != "" {
			t.Errorf("files changed:\n%s", diff)
		}
	})
	r.replace("cmd/widgets.go", "for i := range size {", "for i := range size - 1 {")
	r.try("--budget 1", exitFailed, "ConfigMap example-0 is never created", "the operator no longer behaves as init recorded")
	t.Run("until init records others", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: TestInit also runs try after init")
		}
		if err := os.RemoveAll("vmreplay"); err != nil {
			t.Fatal(err)
		}
		expect(t, []string{"init"}, exitOK)
		(&repository{t, r.dir}).try("--budget 1", exitOK)
	})
}

// A second tree would change which one the user's scenarios run by default.
func TestInitLeavesAProjectWithOtherTreesAlone(t *testing.T) {
	r := newRepository(t, "")
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\ntrees: [{name: mine, binding: cmd/main.go}]\n")
	before := r.files()
	expect(t, []string{"init", r.dir}, exitBadInput, "expected a tree that runs the main function of ./cmd")
	if diff := cmp.Diff(before, r.files()); diff != "" {
		t.Errorf("files changed:\n%s", diff)
	}
}

// CRDs that only a chart renders are saved beside the scenarios.
func TestInitOfChart(t *testing.T) {
	shareBuildCache(t)
	dir := filepath.Join(t.TempDir(), "gears")
	if err := os.CopyFS(dir, os.DirFS("../../internal/operator/discover/testdata/charted")); err != nil {
		t.Fatal(err)
	}
	expect(t, []string{"init", dir}, exitBadInput, "the operator did not run", "a sample of Spring")
	t.Chdir(dir)
	expect(t, []string{"validate", "vmreplay/scenarios"}, exitOK)
}

func TestInitFailsIfItsScenariosDo(t *testing.T) {
	r := newPlainRepository(t, "")
	t.Chdir(r.dir)
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\ncrds: []\n")
	r.replace("cmd/widgets.go", "for i := range size {", "for i := range size {\n_ = []int{}[i]")
	expect(t, []string{"init"}, exitFailed, "widget-created", "these scenarios do not pass")
	if text := r.read("vmreplay.yaml"); !strings.Contains(text, "crds: [config/crd]") {
		t.Errorf("want the CRDs added to the list, got\n%s", text)
	}
}
