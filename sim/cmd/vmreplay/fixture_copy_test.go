package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// copiesDir holds the copies of fixtures. TestMain creates and removes it.
var copiesDir string

// copyFixture copies a folder for the duration of a test, and returns the path of the copy, which ends with name.
//
// Successive tests get the same path. Go's build cache knows a package by its folder, so a new path would compile every
// package again, including the injected lockstep, which takes most of a small operator's build.
func copyFixture(t *testing.T, fixture, name string) string {
	t.Helper()
	parent := filepath.Join(copiesDir, filepath.Base(fixture))
	switch err := os.Mkdir(parent, 0o700); {
	case errors.Is(err, fs.ErrExist): // another copy is in use
		parent = t.TempDir()
	case err != nil:
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(parent); err != nil {
			t.Error(err)
		}
	})
	dir := filepath.Join(parent, name)
	if err := os.CopyFS(dir, os.DirFS(fixture)); err != nil {
		t.Fatal(err)
	}
	return dir
}
