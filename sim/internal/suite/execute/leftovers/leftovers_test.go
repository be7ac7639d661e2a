package leftovers

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestOnlyTheRunsOwnFilesAreLeftovers(t *testing.T) {
	dir := userfile.RealPath(t.TempDir())
	in := func(name string) string { return filepath.Join(dir, name) }
	foreign := []string{"shared/other", "reused", "users/file"}
	own := []string{"shared/own", "unique1/key"}
	for _, name := range slices.Concat(foreign, own) {
		testfiles.Write(t, in(name), "-----BEGIN PRIVATE KEY-----")
	}
	if err := os.Symlink("users", in("replaced")); err != nil {
		t.Fatal(err)
	}
	log := ""
	add := func(change wire.TempChange, name string) { log += string(change) + in(name) + wire.InputEnd }
	add(wire.AddsEntry, "shared")
	add(wire.AddsBelowEntry, "shared/own")
	add(wire.AddsUniqueEntry, "unique1")
	add(wire.AddsBelowEntry, "unique1/key")
	add(wire.AddsEntry, "reused")
	add(wire.RemovesEntry, "reused")
	add(wire.AddsEntry, "gone")
	add(wire.AddsEntry, "replaced")
	add(wire.AddsBelowEntry, "replaced/file")
	testfiles.Write(t, in("log"), log+string(wire.AddsEntry)+in("users")) // the last entry is cut off

	left := Read(in("log"))
	if got, want := left.Entries(), []string{in("replaced"), in("shared"), in("unique1")}; !slices.Equal(got, want) {
		t.Errorf("expected the entries %q, found %q", want, got)
	}
	if got := left.UniqueEntries(); !slices.Equal(got, []string{in("unique1")}) || !left.HasData() || !left.HasPrivateKey() {
		t.Errorf("expected one unique entry with a key, found %q", got)
	}
	left.Remove()
	for _, name := range slices.Concat(foreign, own, []string{"unique1"}) {
		if exists := userfile.Exists(in(name)); exists != slices.Contains(foreign, name) {
			t.Errorf("%s: expected only the files of others to stay, found that it exists: %v", name, exists)
		}
	}
}
