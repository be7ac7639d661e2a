package clitest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// pinnedDelve is where the Makefile builds the version of hack/tools/delve.
const pinnedDelve = ".cache/bin/dlv"

// UseDelve puts a dlv on the PATH that runs a shell command.
func UseDelve(t *testing.T, command string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dlv"), []byte("#!/bin/sh\n"+command+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

// UsePinnedDelve puts the real Delve on the PATH, with a configuration and a history of its own. checkout is
// the absolute path of the repository.
func UsePinnedDelve(t *testing.T, checkout string) {
	t.Helper()
	delvePath := filepath.Join(checkout, pinnedDelve)
	if _, err := os.Stat(delvePath); err != nil {
		t.Fatalf("expected Delve at %s, found none: run make %s", delvePath, pinnedDelve)
	}
	UseDelve(t, fmt.Sprintf(`XDG_CONFIG_HOME='%s' TERM=dumb exec '%s' "$@"`, t.TempDir(), delvePath))
}
