package seededfiles

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// The run has renamed the user's file old to new, and has drawn a secret.
func TestUndoLosesNoFileOfTheUser(t *testing.T) {
	for kind, survivor := range map[wire.OriginalKind]string{wire.WasCopied: "old", wire.WasUncopied: "new"} {
		run := EndedRun{Originals: t.TempDir(), Dir: t.TempDir()}
		entry := func(kind wire.OriginalKind, name string) string {
			return string(rune(kind)) + filepath.Join(run.Dir, name) + wire.InputEnd
		}
		log := entry(kind, "old") + entry(wire.WasAbsent, "new") + entry(wire.DrewSecret, "") + "a/cut/off"
		os.WriteFile(filepath.Join(run.Originals, wire.OriginalsLog), []byte(log), 0o600)
		os.WriteFile(filepath.Join(run.Originals, "0"), []byte("the user's"), 0o400)
		os.WriteFile(filepath.Join(run.Dir, "new"), []byte("the user's"), 0o400)

		changes := run.Changes()
		err := changes.Undo()
		if !changes.MayLeaveSecret() || (err == nil) != (kind == wire.WasCopied) {
			t.Errorf("%c: expected a suspect run that only a copy can undo, found the error %v", kind, err)
		}
		entries, _ := os.ReadDir(run.Dir)
		text, _ := os.ReadFile(filepath.Join(run.Dir, survivor))
		if len(entries) != 1 || string(text) != "the user's" {
			t.Errorf("%c: expected only the file %s, found %v and the content %q", kind, survivor, entries, text)
		}
	}
}
