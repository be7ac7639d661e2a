package scenariofiles

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

const id = "3f9a12c4"

func emptyCache(t *testing.T) {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Chdir(t.TempDir())
}

func write(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// save puts a finding into the cache, and returns its scenario.
func save(t *testing.T, r FindingRecord) string {
	t.Helper()
	dir, err := NewFindingFolder(r.Repository, r.ID)
	if err != nil {
		t.Fatal(err)
	}
	r.Scenario = write(t, filepath.Join(dir, "web-"+r.ID+".yaml"), "")
	if err := AddRecord(r); err != nil {
		t.Fatal(err)
	}
	return r.Scenario
}

func TestResolveFindingPrefersTheRepositoryOfTheUser(t *testing.T) {
	emptyCache(t)
	one, two := t.TempDir(), t.TempDir()
	first := save(t, FindingRecord{ID: id, Repository: one, Variant: "none", Trees: SavedTrees{File: "trees.yaml"}})
	trees := userfile.Absolute("trees.yaml")
	t.Chdir(t.TempDir())
	s := Selection{Variant: All, DefaultVariant: true}
	if path, _, err := ResolveFinding(&s, id); err != nil || path != first || s.Variant != "none" || s.Trees.File != trees {
		t.Errorf("from elsewhere: got %s, %+v, error %v", path, s, err)
	}

	second := save(t, FindingRecord{ID: id, Repository: two})
	for dir, want := range map[string]string{one: first, two: second, filepath.Dir(write(t, one+"/cmd/a.go", "")): first} {
		t.Chdir(dir)
		s := Selection{Variant: "fixed"}
		if path, _, err := ResolveFinding(&s, id); err != nil || path != want || s.Variant != "fixed" {
			t.Errorf("in %s: got %s with variant %s, error %v; want %s", dir, path, s.Variant, err, want)
		}
	}
	t.Chdir(t.TempDir())
	if _, _, err := ResolveFinding(&Selection{}, id); err == nil || !strings.Contains(err.Error(), one) || !strings.Contains(err.Error(), two) {
		t.Errorf("got the error %v, want both repositories", err)
	}
}

func TestResolveFindingWithoutARecord(t *testing.T) {
	emptyCache(t)
	write(t, filepath.Join(save(t, FindingRecord{ID: id, Repository: "."}), "../..", recordFile), "{")
	if _, _, err := ResolveFinding(&Selection{}, id); err == nil || !strings.Contains(err.Error(), "repeat the search") {
		t.Errorf("got the error %v for a damaged record", err)
	}

	var s Selection
	trees, artifact := write(t, "out/_operator/trees.yaml", ""), write(t, "out/web-"+id+".yaml", "")
	if path, _, err := ResolveFinding(&s, artifact); err != nil || path != artifact || s.Trees.File != trees {
		t.Errorf("got %s with the trees %q, error %v", path, s.Trees.File, err)
	}

	write(t, "vmreplay.yaml", "{apiVersion: vmreplay/v1alpha1, kind: Project, findings: out}")
	if path, _, err := ResolveFinding(&Selection{}, id); err != nil || path != artifact {
		t.Errorf("got %s, error %v; want the project's %s", path, err, artifact)
	}

	write(t, id, "")
	if path, _, err := ResolveFinding(&Selection{}, id); err != nil || path != id {
		t.Errorf("got %s, error %v; want the file of that name", path, err)
	}
	if _, err := NewFindingFolder(".", "../.."); err == nil {
		t.Error("got a folder for a path instead of an ID")
	}
}

func TestChangedSourceIsReported(t *testing.T) {
	emptyCache(t)
	const source = "package p\n\nfunc f() {\n\tg()\n}\n"
	save(t, FindingRecord{ID: id, Repository: ".", Source: render.Quote(write(t, "a.go", source), 4, "f")})
	_, r, err := ResolveFinding(&Selection{}, id)
	if err != nil || r.Warning() != "" {
		t.Fatalf("got the warning %q, error %v", r.Warning(), err)
	}
	if write(t, "a.go", "\n"+source); !strings.HasPrefix(r.Warning(), "a.go has changed since finding "+id) {
		t.Errorf("got the warning %q", r.Warning())
	}
}

func TestTheIndexIsBounded(t *testing.T) {
	emptyCache(t)
	age := func(dir string) {
		if err := os.Chtimes(dir, time.Time{}, time.Unix(1, 0)); err != nil {
			t.Fatal(err)
		}
	}
	oldest := save(t, FindingRecord{ID: id, Repository: "."})
	age(filepath.Join(oldest, "../.."))
	var latest string
	for i := range maxFindings {
		latest = save(t, FindingRecord{ID: fmt.Sprintf("%08x", i), Repository: "."})
	}
	repository := filepath.Join(latest, "../../..")
	if left, _ := os.ReadDir(repository); len(left) != maxFindings || userfile.Exists(oldest) {
		t.Errorf("got %d findings, the oldest among them: %v", len(left), userfile.Exists(oldest))
	}
	age(repository)
	for i := range maxRepositories {
		save(t, FindingRecord{ID: id, Repository: fmt.Sprint(i)})
	}
	if left, _ := os.ReadDir(filepath.Dir(repository)); len(left) != maxRepositories || userfile.Exists(latest) {
		t.Errorf("got %d repositories, the oldest among them: %v", len(left), userfile.Exists(latest))
	}
}

// A finding that cannot be saved again, as on a full disk, keeps its earlier copy.
func TestAFailedSaveLosesNothing(t *testing.T) {
	emptyCache(t)
	first := save(t, FindingRecord{ID: id, Repository: "."})
	abandoned, err := NewFindingFolder(".", id)
	if err != nil {
		t.Fatal(err)
	}
	if path, _, err := ResolveFinding(&Selection{}, id); err != nil || path != first {
		t.Fatalf("got %s, error %v; want %s", path, err, first)
	}
	second := save(t, FindingRecord{ID: id, Repository: "."})
	if path, _, err := ResolveFinding(&Selection{}, id); err != nil || path != second || userfile.Exists(first) || !userfile.Exists(abandoned) {
		t.Errorf("got %s, error %v; want %s in place of the first copy, and the folder that may still be written", path, err, second)
	}
	if err := os.Chtimes(abandoned, time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	if save(t, FindingRecord{ID: id, Repository: "."}); userfile.Exists(abandoned) {
		t.Error("the folder of the failed attempt remains")
	}
}

func TestAnotherCheckoutOfTheModuleIsReplayed(t *testing.T) {
	emptyCache(t)
	checkout := func(dir, module string) string {
		write(t, filepath.Join(dir, ".git"), "")
		write(t, filepath.Join(dir, "operator/go.mod"), "module "+module+"\n")
		return dir
	}
	first := checkout(userfile.Absolute("first"), "a.example")
	sibling, nested, unrelated := checkout(userfile.Absolute("second"), "a.example"), checkout(first+"/worktree", "a.example"), checkout(userfile.Absolute("other"), "b.example")
	trees := write(t, userfile.Absolute("trees.yaml"), "{apiVersion: vmreplay/v1alpha1, kind: Project, trees: [{name: operator, dir: first/operator, main: {}}]}")
	t.Chdir(first)
	scenario := save(t, FindingRecord{ID: id, Repository: "operator", Trees: SavedTrees{File: trees}})
	check := func(dir, arg string, chosen Trees, want string, warns bool) {
		t.Helper()
		t.Chdir(dir)
		s := Selection{CodeSource: CodeSource{Trees: chosen}}
		_, r, err := ResolveFinding(&s, arg)
		if err != nil {
			t.Fatal(err)
		}
		c, err := s.Trees.Config()
		if err != nil {
			t.Fatal(err)
		}
		if got := userfile.Absolute(c.Tree.Dir); got != want+"/operator" || (r.Warning() != "") != warns {
			t.Errorf("in %s: got the tree %s and the warning %q, want the one in %s", dir, got, r.Warning(), want)
		}
	}
	check(first, id, Trees{}, first, false)
	check(sibling+"/operator", id, Trees{}, sibling, false)
	check(nested, id, Trees{}, nested, false)
	check(sibling, scenario, Trees{File: trees}, sibling, false)
	check(unrelated, id, Trees{}, first, true)
	check(sibling, id, Trees{File: trees}, first, true)
	if err := os.RemoveAll(first); err != nil {
		t.Fatal(err)
	}
	check(sibling, id, Trees{}, sibling, false)
}
