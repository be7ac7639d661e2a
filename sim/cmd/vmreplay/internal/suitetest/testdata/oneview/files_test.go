// Package oneview edits its checkout, in Go and through programs. Each test passes under go test, and restores what it has
// changed. The test that runs the package provides settings.local, data/kept and a git repository.
package oneview

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func sh(t *testing.T, script string, args ...string) string {
	t.Helper()
	out, err := exec.Command("sh", append([]string{"-ec", script, "sh"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// A program edits a developer's file in place, as "kustomize edit" does, and the test restores the file in Go.
func TestEditsAndRestores(t *testing.T) {
	original, err := os.ReadFile("settings.local")
	check(t, err)
	t.Cleanup(func() { check(t, os.WriteFile("settings.local", original, 0o644)) })
	sh(t, "echo for the tests > settings.local")
	if edited, _ := os.ReadFile("settings.local"); string(edited) != "for the tests\n" {
		t.Errorf("the test misses the program's write, and reads %q", edited)
	}
}

func TestProgramReadsNewFiles(t *testing.T) {
	for _, folder := range []string{".", t.TempDir(), os.Getenv("HOME"), "/tmp"} {
		file, err := os.CreateTemp(folder, "values")
		check(t, err)
		_, err = file.WriteString("new")
		check(t, err, file.Close())
		if got := sh(t, `cat "$1"; rm "$1"`, file.Name()); got != "new" {
			t.Errorf("%s: the program reads %q", folder, got)
		}
		if _, err := os.Stat(file.Name()); err == nil {
			t.Errorf("the test still finds %s", file.Name())
		}
	}
}

func TestProgramFindsRenamedFolder(t *testing.T) {
	check(t, os.Rename("data", "moved"))
	if got := sh(t, "test ! -e data; cat moved/kept"); got != "kept" {
		t.Errorf("the program reads %q", got)
	}
	check(t, os.Rename("moved", "data"))
}

func TestProgramMissesRenamedFile(t *testing.T) {
	check(t, os.Rename("data/kept", "data/moved"))
	if got := sh(t, "ls data; mv data/moved data/kept"); got != "moved" {
		t.Errorf("the program lists %q", got)
	}
}

func TestGitClonesFromTheSuite(t *testing.T) {
	served := t.TempDir()
	sh(t, `git clone -q --bare --no-hardlinks .. "$1/repository"; git -C "$1/repository" update-server-info`, served)
	server := httptest.NewServer(http.FileServer(http.Dir(served)))
	defer server.Close()
	defer os.RemoveAll("clone")
	sh(t, `git clone -q "$1/repository" clone`, server.URL)
	_, err := os.Stat(filepath.Join("clone", "go.mod"))
	check(t, err)
}
