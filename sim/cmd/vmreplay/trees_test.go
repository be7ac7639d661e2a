package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Controllers of two source trees, each a module of its own, act in one cluster: the same in
// each of many runs. The patches of one are varied.
func TestSeveralTrees(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", filepath.Join(os.TempDir(), "vmreplay-test-cache")) // the changed Go is compiled once
	const trees, story = "testdata/trees/trees.yaml", "testdata/trees/copied.yaml"
	code, out, err := call(t, "matrix", story, "--trees", trees)
	if code != exitOK || !strings.Contains(out, "copied  red   green") {
		t.Errorf("want the copy blue with the patch only, got %d\n%s%s", code, out, err)
	}
	if code, out, err := call(t, "run", story, "--trees", trees, "--repeat", "200"); code != exitOK {
		t.Errorf("want 200 equal runs, got %d\n%s%s", code, out, err)
	}
	for _, wrong := range []struct{ old, new, text string }{
		{"tree: copier", "tree: copyer", `copied.yaml:7:5: testdata/trees/trees.yaml: unknown tree "copyer" (did you mean "copier"?)`},
		{"tree: copier, program: controller", "tree: copier, program: copier", `copied.yaml:7:5: expected a process that testdata/trees/binding_test.go.txt serves (controller), found "copier"`},
		{"name: copier", "name: maker", `copied.yaml:7:12: the process "maker" is here twice`},
		{"tree: maker", "tree: copier, variant: al", `unknown patch set "al"`},
	} {
		text, problem := os.ReadFile(story)
		if problem != nil {
			t.Fatal(problem)
		}
		path := filepath.Join(t.TempDir(), "copied.yaml")
		if err := os.WriteFile(path, []byte(strings.Replace(string(text), wrong.old, wrong.new, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, err := call(t, "run", path, "--trees", trees); code != exitBadInput || out != "" || !strings.Contains(err, wrong.text) {
			t.Errorf("%s: want exit code 2 and %q, got %d\n%s%s", wrong.new, wrong.text, code, out, err)
		}
	}
}

// The project with three controllers in one cluster needs their source trees. That it is right
// can be told without them.
func TestRealControllersTogether(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{"kube-ovn/pkg/controller", "kubevirt/cmd/virt-controller", "virtualization/images/virtualization-artifact/pkg/controller/vm"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, folder := range []string{"fixtures/together", "sim/packs/ovn", "sim/packs/deckhouse"} {
		if err := os.CopyFS(filepath.Join(dir, "vmreplay", folder), os.DirFS(filepath.Join("../../..", folder))); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(dir, "vmreplay/fixtures/together"))
	if code, out, err := call(t, "validate"); code != exitOK || !strings.Contains(out, "1 scenario is valid") {
		t.Errorf("want a valid project, got %d\n%s%s", code, out, err)
	}
}

// What cannot be played is refused before anything is built: these trees would not compile.
func TestTreesThatDoNotFit(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/trees")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	if err := os.CopyFS("others", os.DirFS("patches")); err != nil {
		t.Fatal(err)
	}
	const head = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\n"
	for name, text := range map[string]string{
		"copier/ctl/broken.go": "package ctl\n\nvar _ = undefined\n",
		"vmreplay.yaml": `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: copier, dir: copier, package: ./ctl, binding: binding_test.go.txt}
  - {name: one, dir: maker, package: ./ctl, binding: binding_test.go.txt, patches: 'patches/*.diff'}
  - {name: other, dir: maker, package: ./ctl, binding: binding_test.go.txt, patches: 'others/*.diff'}
`,
		"three.yaml": head + "metadata: {name: three}\ncontrollers: [{name: a, tree: copier, program: controller}, {name: b, tree: one, program: controller}, {name: c, tree: other, program: controller}]\n",
		"model.yaml": head + "metadata: {name: model}\ncontrollers: [{name: absent, type: kube-ovn}]\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"run three.yaml": "patches of the tree other change this file",
		"run model.yaml --tree copier --as none=none": `serves (controller), found "absent"`,
	} {
		if code, out, err := call(t, strings.Fields(args)...); code != exitBadInput || !strings.Contains(err, want) {
			t.Errorf("%s: want exit code 2 and %q, got %d\n%s%s", args, want, code, out, err)
		}
	}
}
