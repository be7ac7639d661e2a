package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Without --keep and --out, try leaves the repository alone, and its finding can still be replayed.
func TestAFindingIsReplayedByItsID(t *testing.T) {
	r := newRepository(t, "hasty").withoutEdits().withoutWebhook()
	before := r.files()
	out := r.tryCalmly("--budget 1 --histories 3 --scenario widget-created", exitFailed, "guessed    1 input", "vmreplay show ")
	for _, text := range []string{duplicate, "Trigger  no fault is injected", "histories  Widget: 3 runs"} { // the finding does not stop the histories
		if !strings.Contains(out, text) {
			t.Errorf("want %q in\n%s", text, out)
		}
	}
	if diff := cmp.Diff(before, r.files()); diff != "" || strings.Contains(out, "vmreplay-try") {
		t.Errorf("try changed the repository, or cites a temporary file:\n%s%s", diff, out)
	}
	id := lineAfter(t, out, replayLabel+"vmreplay run ")
	expect(t, []string{"run", id, "--repeat", "2"}, exitFailed, "no-more-than-needed")
	t.Chdir(r.path("config"))
	expect(t, []string{"show", id}, exitFailed, "create", "   Trigger  ")

	other := &repository{t, filepath.Join(t.TempDir(), "other checkout")}
	if err := os.CopyFS(other.dir, os.DirFS(r.dir)); err != nil {
		t.Fatal(err)
	}
	other.write("cmd/broken.go", "package main\n\nvar _ = onlyHere\n")
	t.Chdir(other.dir)
	expect(t, []string{"run", id}, exitBadInput, "undefined: onlyHere")
	t.Chdir(r.path("config"))

	moveEveryLine(r)
	r.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
	expect(t, []string{"run", id}, exitBadInput, "has changed since finding "+id, "undefined: missing", "finding "+id+" cannot be replayed")
}

func TestExploreSavesItsFindingsInTheCache(t *testing.T) {
	cache := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	t.Setenv("HOME", cache)
	search := strings.Fields("explore scenarios/ovn/target-pod-not-created.yaml --variant=none --budget=1 --jobs=1")
	id := lineAfter(t, expect(t, search, exitFailed), replayLabel+"vmreplay run ")
	expect(t, []string{"run", id}, exitFailed, "1 run: 0 as expected")
	expect(t, []string{"run", id, "--variant=wake"}, exitOK)
	expect(t, []string{"run", id, id}, exitBadInput, "one finding at a time")

	// Another machine has an empty cache.
	portable := lineAfter(t, expect(t, append(search, "--format=summary"), exitFailed), "```sh\n")
	if err := os.RemoveAll(cache); err != nil {
		t.Fatal(err)
	}
	expect(t, []string{"run", id}, exitBadInput, "repeat the search that reported it")
	shell(t, portable, exitFailed)

	// A cache that cannot be written does not change the verdict.
	write(t, cache, map[string]string{"file": ""})
	t.Setenv("XDG_CACHE_HOME", filepath.Join(cache, "file"))
	t.Setenv("HOME", filepath.Join(cache, "file"))
	expect(t, search, exitFailed, "not saved, so add --save")
}
