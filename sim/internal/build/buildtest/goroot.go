package buildtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// ChangedGo returns the root of a Go installation that differs from the installed one in some files, which are given
// relative to that root. Each function gets the installed text, or "" for a new file. All else is a symbolic link, so Go's
// build cache serves every package that does not depend on a changed file.
func ChangedGo(t *testing.T, changes map[string]func(text string) string) string {
	t.Helper()
	installed := strings.TrimSpace(GoOutput(t, ".", "env", "GOROOT"))
	root := filepath.Join(t.TempDir(), "go")
	for name, change := range changes {
		text, _ := os.ReadFile(filepath.Join(installed, name)) // a new file has no text
		changed := change(string(text))
		if changed == string(text) {
			t.Fatalf("expected a change of %s, found none", name)
		}
		testfiles.Write(t, filepath.Join(root, name), changed)
	}
	linkMissing(t, installed, root)
	return root
}

// linkMissing completes a partial copy of a folder with symbolic links.
func linkMissing(t *testing.T, original, partial string) {
	entries, err := os.ReadDir(original)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		from := filepath.Join(original, entry.Name())
		to := filepath.Join(partial, entry.Name())
		existing, err := os.Stat(to)
		if err != nil {
			err = os.Symlink(from, to)
		} else if existing.IsDir() {
			linkMissing(t, from, to)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Replacing returns a change for ChangedGo that replaces all occurrences of a text.
func Replacing(old, replacement string) func(string) string {
	return func(text string) string { return strings.ReplaceAll(text, old, replacement) }
}
