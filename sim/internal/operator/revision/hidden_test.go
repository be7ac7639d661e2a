package revision_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestEditsThatGitHides(t *testing.T) {
	for _, c := range []struct{ file, hide string }{
		{"a.go", "update-index --assume-unchanged a.go"},
		{"a.go", "update-index --skip-worktree a.go"},
		{"lib/b.go", "config submodule.lib.ignore dirty"},
		{"lib/b.go", "-C lib update-index --assume-unchanged b.go"},
	} {
		t.Run(c.hide, func(t *testing.T) {
			r := repository(t, map[string]string{"a.go": "old"})
			git(t, r.Root, "submodule", "--quiet", "add", repository(t, map[string]string{"b.go": "old"}).Root, "lib")
			commit(t, r.Root, "add a submodule")
			git(t, r.Root, strings.Fields(c.hide)...)
			head, err := r.Resolve(t.Context(), "HEAD")
			if err != nil || !r.IsCheckedOut(t.Context(), head) {
				t.Fatalf("want HEAD to be checked out before the edit; error: %v", err)
			}
			testfiles.Write(t, filepath.Join(r.Root, c.file), "edited")
			if r.IsCheckedOut(t.Context(), head) {
				t.Error("the edit was missed")
			}
			files, err := r.Copy(t.Context(), head)
			if err != nil {
				t.Fatal(err)
			}
			defer files.Remove()
			if text, _ := os.ReadFile(filepath.Join(files.Dir, c.file)); string(text) != "old" {
				t.Errorf("the copy has %q, want the committed text", text)
			}
		})
	}
}

func TestTheAdviceForAShallowCloneWorks(t *testing.T) {
	r, clone := repository(t, map[string]string{"a": "1"}), t.TempDir()
	git(t, r.Root, "switch", "--quiet", "--create", "feature")
	commit(t, r.Root, "change")
	git(t, r.Root, "switch", "--quiet", "main")
	git(t, clone, "clone", "--quiet", "--depth=1", "--branch=feature", "file://"+r.Root, ".")
	_, err := open(t, clone).Resolve(t.Context(), "")
	if err == nil {
		t.Fatal("want an error with advice")
	}
	advised := exec.CommandContext(t.Context(), "sh", "-c", strings.Split(err.Error(), `"`)[1])
	advised.Dir = clone
	if out, err := advised.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if base, err := open(t, clone).Resolve(t.Context(), ""); err != nil || base.Commit != git(t, r.Root, "rev-parse", "main") {
		t.Errorf("got %v, %v, want the commit of main", base, err)
	}
}
