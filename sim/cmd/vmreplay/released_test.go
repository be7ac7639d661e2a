package main

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/compat"
)

var recordCommands = flag.String("record-commands", "", "write the listing of all commands and flags to this file, for a new release")

// The commands and flags of every release, hidden ones included, still exist with the same
// shorthand, type and default.
func TestReleasedCommands(t *testing.T) {
	root := (&app{t: t, out: io.Discard, err: io.Discard}).root()
	if *recordCommands != "" {
		if err := os.WriteFile(*recordCommands, []byte(compat.Commands(root).String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	paths, err := filepath.Glob("../../../fixtures/releases/*/commands.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("expected a release with commands.txt in fixtures/releases, found none: %v", err)
	}
	for _, path := range paths {
		released, err := compat.ReadListing(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range compat.CommandBreaks(released, root) {
			t.Errorf("%s: %s; keep the old name as a hidden alias", path, b)
		}
	}
}
