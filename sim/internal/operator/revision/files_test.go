package revision_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func link(t *testing.T, target, path string) {
	t.Helper()
	os.Remove(path)
	if err := os.Symlink(target, path); err != nil {
		t.Fatal(err)
	}
}

func expectChanged(t *testing.T, r *revision.Repository, files *revision.Copy, want ...string) {
	t.Helper()
	changed, err := files.ChangedFiles(t.Context())
	var got []string
	for _, file := range changed {
		got = append(got, strings.TrimPrefix(file, r.Root+"/"))
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got the changed files %q, %v, want %q", got, err, want)
	}
}

func TestLinksAndModesBelongToAChange(t *testing.T) {
	r := repository(t, map[string]string{".gitignore": "made\n", "made": "", "v1/a": "one", "v2/a": "one", "v2/b": "two", "run.sh": "", "becomes": ""})
	at := func(name string) string { return filepath.Join(r.Root, name) }
	for name, target := range map[string]string{"current": "v1", "kept": "v2", "alias": "v2/b", "to-made": "made", "dangling": "nowhere"} {
		link(t, target, at(name))
	}
	commit(t, r.Root, "links")
	expectChanged(t, r, copyOfHead(t, r))

	link(t, "v2", at("current"))
	link(t, "v1", at("becomes"))
	link(t, "v1", at("added"))
	testfiles.Write(t, at("v2/b"), "owt")
	if err := os.Chmod(at("run.sh"), 0o755); err != nil {
		t.Fatal(err)
	}
	files := copyOfHead(t, r)
	expectChanged(t, r, files, "added", "alias", "becomes", "current", "run.sh", "v2/b")
	for file, want := range map[string]bool{at("made"): true, at("added"): false, at("v1/a"): false, at(".git/HEAD"): false, filepath.Dir(r.Root): false} {
		if got := files.Ignores(file); got != want {
			t.Errorf("%s: got %v for whether git ignores it, want %v", file, got, want)
		}
	}
}

func TestSubmodulesBelongToAChange(t *testing.T) {
	library := repository(t, map[string]string{".gitignore": "made\n", "a.yaml": ""})
	r := repository(t, map[string]string{"README.md": ""})
	for _, name := range []string{"present", "absent"} {
		git(t, r.Root, "submodule", "--quiet", "add", library.Root, name)
	}
	commit(t, r.Root, "add submodules")
	git(t, r.Root, "submodule", "--quiet", "deinit", "absent")
	expectChanged(t, r, copyOfHead(t, r))

	present := filepath.Join(r.Root, "present")
	testfiles.Write(t, filepath.Join(present, "b.yaml"), "")
	commit(t, present, "another file")
	testfiles.Write(t, filepath.Join(present, "untracked"), "")
	testfiles.Write(t, filepath.Join(present, "made"), "")
	git(t, r.Root, "update-index", "--cacheinfo", "160000,"+git(t, present, "rev-parse", "HEAD")+",absent")
	git(t, r.Root, "clone", "--quiet", library.Root, "clone")
	expectChanged(t, r, copyOfHead(t, r), "absent", "clone", "present/b.yaml", "present/untracked")
}

func TestLargeFilesNeedLittleMemory(t *testing.T) {
	const size = 8 << 20
	zeros := strings.Repeat("\x00", size)
	r := repository(t, map[string]string{"same.tar": zeros, "edited.tar": zeros + "a"})
	testfiles.Write(t, filepath.Join(r.Root, "edited.tar"), zeros+"b")
	testfiles.Write(t, filepath.Join(r.Root, "image.tar"), "")
	if err := os.Truncate(filepath.Join(r.Root, "image.tar"), 1500<<20); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	expectChanged(t, r, copyOfHead(t, r), "edited.tar", "image.tar")
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated >= size {
		t.Errorf("got %d allocated bytes, want fewer than one file has", allocated)
	}
}
