package revision_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	settings := []string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", "-c", "protocol.file.allow=always"}
	// A command such as fetch --refetch starts git gc. The tests wait for gc, so that they always see the packs that it leaves.
	settings = append(settings, "-c", "gc.autoDetach=false")
	cmd := exec.CommandContext(t.Context(), "git", append(settings, args...)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// repository returns a repository whose branch main has one commit with the given files.
func repository(t *testing.T, files map[string]string) *revision.Repository {
	t.Helper()
	dir := testfiles.New(t, files)
	git(t, dir, "init", "--quiet", "--initial-branch=main")
	commit(t, dir, "first")
	return open(t, dir)
}

func open(t *testing.T, dir string) *revision.Repository {
	t.Helper()
	r, err := revision.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func commit(t *testing.T, dir, message string) {
	t.Helper()
	git(t, dir, "add", "--all")
	git(t, dir, "commit", "--quiet", "--allow-empty", "--message", message)
}

func TestResolve(t *testing.T) {
	r := repository(t, map[string]string{"a": "1"})
	fork := git(t, r.Root, "rev-parse", "HEAD")
	commit(t, r.Root, "later on main")
	git(t, r.Root, "switch", "--quiet", "--create", "topic", fork)
	commit(t, r.Root, "change\n\nVmreplay-Accept: 3f9a12c4")
	base, err := r.Resolve(t.Context(), "")
	if want := (revision.Revision{Commit: fork, Name: "the merge base with main"}); err != nil || base != want {
		t.Fatalf("got %v, %v, want %v", base, err, want)
	}
	if got, err := r.Trailers(t.Context(), base, "vmreplay-accept"); err != nil || !slices.Equal(got, []string{"3f9a12c4"}) {
		t.Errorf("got the trailers %q, %v, want the ID", got, err)
	}
	shallow := t.TempDir()
	git(t, shallow, "clone", "--quiet", "--depth=1", "file://"+r.Root, ".")
	git(t, shallow, "remote", "set-head", "origin", "--delete")
	git(t, r.Root, "branch", "--move", "main", "trunk")
	for _, c := range []struct{ dir, name, want string }{
		{r.Root, "", "name the base"},
		{r.Root, "mian", `found "mian", which is no commit`},
		{r.Root, "--all", `found "--all", which is no commit`},
		{shallow, "", "fetch-depth: 0"},
		{shallow, "HEAD~1", "git fetch --unshallow"},
	} {
		if _, err := open(t, c.dir).Resolve(t.Context(), c.name); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got the error %v, want it to contain %q", c.name, err, c.want)
		}
	}
}

func TestCopyLeavesTheRepositoryAlone(t *testing.T) {
	library := repository(t, map[string]string{"lib.go": "old"})
	r := repository(t, map[string]string{"a b/é.go": "old", ".gitattributes": "* export-ignore\n", "empty": ""})
	if err := os.Symlink("empty", filepath.Join(r.Root, "link")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"present", "absent"} {
		git(t, r.Root, "submodule", "--quiet", "add", library.Root, name)
	}
	commit(t, r.Root, "add submodules")
	git(t, r.Root, "submodule", "--quiet", "deinit", "absent")
	for _, name := range []string{"a b/é.go", "present/lib.go", "untracked"} {
		if err := os.WriteFile(filepath.Join(r.Root, name), []byte("new"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	state := func() string {
		index, _ := os.ReadFile(filepath.Join(r.Root, ".git", "index"))
		return string(index) + git(t, r.Root, "--no-optional-locks", "status", "--porcelain") + git(t, r.Root, "worktree", "list")
	}
	before := state()
	head, _ := r.Resolve(t.Context(), "HEAD")
	files, err := r.Copy(t.Context(), head)
	if err != nil || !slices.Equal(files.Missing, []string{"absent"}) {
		t.Fatalf("got %v, %v, want one missing submodule", files, err)
	}
	defer files.Remove()
	dir := files.Dir
	if r.IsCheckedOut(t.Context(), head) || !library.IsCheckedOut(t.Context(), revision.Revision{Commit: git(t, library.Root, "rev-parse", "HEAD")}) {
		t.Error("a changed working tree counts as checked out, or a clean one does not")
	}
	for name, want := range map[string]string{"a b/é.go": "old", "present/lib.go": "old", "link": ""} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "untracked")); err == nil || state() != before {
		t.Error("the copy has an untracked file, or the repository has changed")
	}
}

func TestChangedLines(t *testing.T) {
	r := repository(t, map[string]string{"a.go": "1\n2\n3\n4\n5\n", "gone.go": "1\n", "same.go": "1\n", "text.go": "f(`\n a\n`,\n\" \") // b\n", "a_test.go": "1\n"})
	after := r.Root
	git(t, after, "rm", "--quiet", "gone.go", "a_test.go")
	for name, text := range map[string]string{"a.go": "one\n  2\n3\n5\n6\n7\n", "new.go": "1\n2\n", "text.go": "f( `\n  a\n`,\r\n\t\" \")   //  b\n"} {
		if err := os.WriteFile(filepath.Join(after, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	_, added, err := copyOfHead(t, r).ChangedLines(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(after, "a.go")
	want := revision.Lines{file: {{1, 1}, {4, 3}, {5, 6}}, filepath.Join(after, "new.go"): {{1, 2}}, filepath.Join(after, "gone.go"): {{1, 0}}}
	want[filepath.Join(after, "text.go")] = []revision.Span{{2, 2}} // white space counts only in a string
	if diff := cmp.Diff(want, added); diff != "" {
		t.Error(diff)
	}
	if added.Has(file, 2, 3) || added.Has(file, 3, 4) || !added.Has(file, 6, 9) {
		t.Error("got the wrong answer for unchanged lines, lines around a removal, or added lines")
	}
}
