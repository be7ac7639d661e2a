package diskcache

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestOnlyFoldersOfKilledCommandsAreRemoved(t *testing.T) {
	parent, elsewhere := t.TempDir(), t.TempDir()
	enter := func() (*Scratch, string) {
		t.Setenv(envTempDir, parent)
		return EnterScratch(), os.TempDir()
	}
	running, inUse := enter()
	killed, abandoned := enter()
	users, link, target := filepath.Join(parent, scratchPrefix+"notes"), filepath.Join(parent, scratchPrefix+"1"), filepath.Join(elsewhere, "data")
	for _, err := range []error{os.MkdirAll(filepath.Join(abandoned, "a/b"), 0o700), os.Chmod(filepath.Join(abandoned, "a"), 0o500), os.Mkdir(users, 0o700), os.Mkdir(target, 0o700), os.Symlink(elsewhere, link), killed.lock.Close()} {
		if err != nil {
			t.Fatal(err)
		}
	}
	next, own := enter()
	if !slices.Contains(next.UserEnviron(), envTempDir+"="+parent) {
		t.Errorf("expected the user's %s in %q", envTempDir, next.UserEnviron())
	}
	next.Remove()
	for path, kept := range map[string]bool{inUse: true, users: true, target: true, abandoned: false, own: false} {
		if _, err := os.Stat(path); (err == nil) != kept {
			t.Errorf("%s: expected kept to be %v, found the error %v", path, kept, err)
		}
	}
	running.Remove()
}

func TestWithoutATemporaryFolder(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv(envTempDir, missing)
	f := EnterScratch()
	if f.Remove(); f != nil || os.TempDir() != missing {
		t.Errorf("expected no folder and an unchanged %s, found %v and %s", envTempDir, f, os.TempDir())
	}
}

func TestAMissingTemporaryFolderIsExplained(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "file"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, other := os.Stat(filepath.Join(dir, "other"))
	for _, name := range []string{"none", "file"} {
		t.Setenv("TMPDIR", filepath.Join(dir, name))
		if _, err := os.MkdirTemp("", "run"); !strings.Contains(ExplainMissingTempDir(err).Error(), "TMPDIR: expected a folder") {
			t.Errorf("%s: want the variable named, got %v", name, ExplainMissingTempDir(err))
		}
		if got := ExplainMissingTempDir(other).Error(); got != other.Error() {
			t.Errorf("%s: want another error unchanged, got %s", name, got)
		}
	}
}
