package operator

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// read reads the entries of a project file in dir.
func read(dir string, entries ...string) (List, error) {
	var all List
	scope := syntax.NewScope(syntax.Catalog{})
	r := scope.Open(fstest.MapFS{"p.yaml": {Data: []byte("answers:\n- " + strings.Join(entries, "\n- "))}}, "p.yaml")
	r.Read(r.Root, syntax.Mapping{What: "the project", Fields: syntax.Fields{AnswersField(r, dir, &all)}})
	CheckBlanks(r, r.Root)
	return all, scope.Finish("p.yaml")
}

func TestBadAnswers(t *testing.T) {
	dir := filepath.Join(testfiles.New(t, map[string]string{"repository/key": "", "outside": ""}), "repository")
	if err := os.Symlink("../outside", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	for want, entries := range map[string][]string{
		`2:4: unknown field of the answer "fiel"`:                           {"{fiel: /a, value: b}"},
		"2:20: expected a value, found the blank <FILL IN>":                 {"{env: AB, value: <FILL IN>}"},
		"2:11: expected a value, found the blank":                           {"{args: [--a=<FILL IN>]}"},
		`2:3: the answer needs the field "value"`:                           {"{env: A}"},
		"file: expected an absolute path in the container":                  {"{file: a, value: b}"},
		"stays inside the repository, found ../outside":                     {"{file: /a, from: ../outside}"},
		"stays inside the repository, found .":                              {"{file: /a, from: .}"},
		"2:3: the answer on line 3 makes /a a file":                         {"{file: /a/b, value: c}", "{file: /a, value: c}"},
		"stays inside the repository, found link":                           {"{object: link}"},
		"stays inside the repository, found /key":                           {"{sample: /key}"},
		"installation: the path chart does not exist":                       {"{installation: chart}"},
		"3:3: the variable A is already set by the answer on line 2":        {"{env: A, value: b}", "{env: A, value: c}"},
		"3:3: the file /a is already set by the answer on line 2":           {"{file: /a, value: b}", "{file: /x/../a, from: key}"},
		"3:3: the flag --a is already set by the answer on line 2":          {"{args: [--a=1]}", "{args: [-a, '2']}"},
		"3:3: the chart value a.b is already set by the answer on line 2":   {"{chartValues: {a: {b: 1}}}", "{chartValues: {a: {b: 2}}}"},
		`"args" cannot be combined with "env"`:                              {"{env: A, value: b, args: [c]}"},
		"env: expected the name of a variable, found an assignment: write ": {"{env: A=b}"},
	} {
		if _, err := read(dir, entries...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", entries, want, err)
		}
	}
}

func TestApplyAndRevert(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"deploy/rules": "some", "cmd/main.go": ""})
	all, err := read(dir, "{args: [serve, -v, -v]}", "{env: A, value: new}", "{env: B, value: ''}", "{file: /key, value: k}", "{file: /rules, from: deploy/rules}", "{file: /volume/a, from: deploy}")
	if err != nil {
		t.Fatal(err)
	}
	original := agent.Pod{Args: []string{"api", "-v"}, Env: map[string]string{"A": "old"}, Files: map[string]string{"/rules": "none", "/volume/": ""}}
	got := all.Apply(original, filepath.Join(dir, "cmd"))
	want := agent.Pod{
		Args: []string{"serve", "-v", "-v", "-v"}, Env: map[string]string{"A": "new", "B": ""},
		Files: map[string]string{"/key": "k", "/volume/": "", "/volume/a/rules": "some"}, Image: map[string]string{"/rules": "../deploy/rules", "/volume/a": "../deploy"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Apply (-want +got):\n%s", diff)
	}
	got.Args, want = append(got.Args, "--guessed"), original
	want.Args = []string{"api", "-v", "--guessed"}
	if diff := cmp.Diff(want, all.Revert(got, original), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("Revert (-want +got):\n%s", diff)
	}
}

func TestChartValuesAreMerged(t *testing.T) {
	all, err := read(t.TempDir(), "{chartValues: {a: {b: one}}}", "{chartValues: {a: {c: two}}}")
	if diff := cmp.Diff(map[string]any{"a": map[string]any{"b": "one", "c": "two"}}, all.ChartValues()); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}
