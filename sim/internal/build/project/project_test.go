package project_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// catalog has the one setting that the tests use.
var catalog = scenario.Catalog{Settings: map[string]func(string) error{"scheduler.latency": nil}}

// enterProject writes a project file and the folders that it names, and changes into one of them.
func enterProject(t *testing.T, folder, text string) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"cmd", "old/pkg", "crds", "scenarios"} {
		if err := os.MkdirAll(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	text = "apiVersion: vmreplay/v1alpha1\nkind: Project\n" + text
	for name, content := range map[string]string{project.Name: text, "old_test.go.txt": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(dir, folder))
}

// Paths in the result are relative to the working directory.
func TestFind(t *testing.T) {
	enterProject(t, "old/pkg", `
trees:
  - name: new
    package: ./cmd
    main:
      args: [-v, "1"]
      env: {POD_NAMESPACE: system, EMPTY: ""}
      services: {"hooks.system.svc:443": "9443"}
  - name: old
    dir: old
    package: ./pkg
    binding: old_test.go.txt
    patches: patches/*.diff
    buildFlags: [-tags=integration]
crds: [crds]
scenarios: [scenarios]
findings: not/yet
kubernetes: 1.35
settings: {scheduler.latency: 5ms}
stages: [crds/stage.yaml]
exec: [{command: ls}]
`)
	got, err := project.Find(".", catalog)
	if err != nil {
		t.Fatal(err)
	}
	want := &project.File{
		Path: "../../vmreplay.yaml", CRDs: []string{"../../crds"}, Scenarios: []string{"../../scenarios"}, Findings: "../../not/yet",
		Kubernetes: "1.35",
		Settings:   map[string]string{"scheduler.latency": "5ms"},
		Around:     scenario.Around{Stages: []syntax.Name{{Text: "../../crds/stage.yaml"}}, Exec: []scenario.Exec{{Command: "ls"}}},
		Trees: []project.Tree{
			{Name: "new", Config: checkout.Config{
				Tree: checkout.Tree{Dir: "../..", Package: "./cmd"},
				Main: &agent.Pod{Args: []string{"-v", "1"}, Env: map[string]string{"POD_NAMESPACE": "system", "EMPTY": ""}, Services: map[string]string{"hooks.system.svc:443": "9443"}},
			}},
			{Name: "old", Config: checkout.Config{
				Tree:    checkout.Tree{Dir: "../../old", Package: "./pkg", Flags: []string{"-tags=integration"}},
				Binding: "../../old_test.go.txt", Patches: "../../patches/*.diff",
			}},
		},
	}
	if diff := cmp.Diff(want, got, cmpopts.IgnoreTypes(syntax.Pos{}), cmpopts.IgnoreUnexported(checkout.Tree{})); diff != "" {
		t.Errorf("project (-want +got):\n%s", diff)
	}
}

func TestWithoutAFile(t *testing.T) {
	if got, err := project.Find(t.TempDir(), catalog); err != nil || got.Path != "" {
		t.Errorf("got %+v and the error %v, want an empty project", got, err)
	}
}

func TestErrors(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"tree: []", `3:1: unknown field of the project "tree" (did you mean "trees"?); see vmreplay explain trees`},
		{"trees: [{name: a, main: {}}, {name: a, main: {}}]", `3:37: the tree "a" is declared twice: first on line 3`},
		{"trees: [{name: a}]", `3:9: the tree does not specify how the controller is started: expected binding or main`},
		{"trees: [{name: a, dir: nowhere, main: {}}]", `3:24: the path nowhere does not exist`},
		{"trees: [{name: a, package: ./cmb, main: {}}]", `3:28: the path cmb does not exist`},
		{"trees:\n\t- name: a", `4:1: bad YAML: this line is indented with a tab: YAML allows only spaces`},
		{"kubernetes: 1.30", `3:13: kubernetes: expected a Kubernetes version from 1.34 to 1.37, found "1.30": choose the nearest, or test that version on real envtest`},
		{"kubernetes: [1.34]", `3:13: kubernetes: expected a version from 1.34 to 1.37, found a list`},
		{"crds: [config]", `3:8: the path config does not exist`},
		{"settings: {scheduler.latencz: 1s}", `3:12: unknown setting "scheduler.latencz" (did you mean "scheduler.latency"?)`},
	} {
		enterProject(t, ".", test.text)
		_, err := project.Find(".", catalog)
		if err == nil || strings.TrimPrefix(err.Error(), "vmreplay.yaml:") != test.want {
			t.Errorf("%s\ngot  %v\nwant vmreplay.yaml:%s", test.text, err, test.want)
		}
	}
}

func TestShortExtension(t *testing.T) {
	enterProject(t, "cmd", "crds: [crds]\n---\n")
	if err := os.Rename("../vmreplay.yaml", "../vmreplay.yml"); err != nil {
		t.Fatal(err)
	}
	if got, err := project.Find(".", catalog); err != nil || got.Path != "../vmreplay.yml" || len(got.CRDs) != 1 {
		t.Errorf("want ../vmreplay.yml to be read, got %+v, %v", got, err)
	}
	testfiles.Write(t, "../vmreplay.yaml", "")
	if _, err := project.Find(".", catalog); err == nil || !strings.Contains(err.Error(), "both ../vmreplay.yaml and ../vmreplay.yml") {
		t.Errorf("want an error that names both files, got %v", err)
	}
}
