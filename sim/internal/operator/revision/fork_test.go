package revision_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestAChangeBeginsWhereItLeavesItsBase(t *testing.T) {
	root := repository(t, map[string]string{"a": ""}).Root
	extend := func(file string) string {
		testfiles.Write(t, filepath.Join(root, file), "")
		commit(t, root, file)
		return git(t, root, "rev-parse", "HEAD")
	}
	expect := func(dir, name, want string) {
		t.Helper()
		fork, err := open(t, dir).ForkPoint(t.Context(), name)
		if fork.Commit != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: expected %s, found %v and the error %v", name, want, fork, err)
		}
	}
	shallowClone := func(depth string) string {
		dir := t.TempDir()
		git(t, dir, "clone", "--quiet", "--depth="+depth, "file://"+root, ".")
		return dir
	}
	const fetchMain = "+refs/heads/main:refs/remotes/origin/main"
	first := git(t, root, "rev-parse", "HEAD")
	tip := extend("later")
	git(t, root, "switch", "--quiet", "--create", "change", first)
	extend("one")
	extend("two")
	expect(root, "main", first)
	expect(root, "mian", `found "mian"`)
	git(t, root, "tag", "main")
	expect(root, "main", `found a tag and a branch named "main"`)
	expect(root, "heads/main", first)
	git(t, root, "tag", "--delete", "main")

	unmerged := shallowClone("1")
	expect(unmerged, "main", "git fetch --unshallow")
	git(t, unmerged, "fetch", "--quiet", "--depth=1", "origin", fetchMain)
	expect(unmerged, "main", "git fetch --unshallow")

	git(t, root, "switch", "--quiet", "--create", "merged", "main")
	git(t, root, "merge", "--quiet", "--no-edit", "change")
	expect(shallowClone("2"), "HEAD^", tip)
	merged := shallowClone("1")
	expect(merged, "HEAD^", "git fetch --unshallow")
	git(t, merged, "fetch", "--quiet", "--depth=1", "origin", fetchMain)
	expect(merged, "main", tip)
}
