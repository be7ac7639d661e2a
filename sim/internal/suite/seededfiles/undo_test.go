package seededfiles

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// The run has renamed the user's file old to new, and has drawn a secret.
func TestUndoLosesNoFileOfTheUser(t *testing.T) {
	for kind, survivor := range map[wire.OriginalKind]string{wire.WasCopied: "old", wire.WasUncopied: "new"} {
		run, dir := EndedRun{Originals: t.TempDir()}, t.TempDir()
		entry := func(kind wire.OriginalKind, name string) string {
			return string(rune(kind)) + filepath.Join(dir, name) + wire.InputEnd
		}
		log := entry(kind, "old") + entry(wire.WasAbsent, "new") + entry(wire.DrewSecret, "") + "a/cut/off"
		os.WriteFile(filepath.Join(run.Originals, wire.OriginalsLog), []byte(log), 0o600)
		os.WriteFile(filepath.Join(run.Originals, "0"), []byte("the user's"), 0o400)
		os.WriteFile(filepath.Join(dir, "new"), []byte("the user's"), 0o400)

		changes := run.Changes()
		err := changes.Undo()
		if !changes.MayLeaveSecret() || (err == nil) != (kind == wire.WasCopied) {
			t.Errorf("%c: expected a suspect run that only a copy can undo, found the error %v", kind, err)
		}
		entries, _ := os.ReadDir(dir)
		text, _ := os.ReadFile(filepath.Join(dir, survivor))
		if len(entries) != 1 || string(text) != "the user's" {
			t.Errorf("%c: expected only the file %s, found %v and the content %q", kind, survivor, entries, text)
		}
	}
}

// endedRun returns a run that has drawn a secret, and has left the file "out/file". It has logged the folder out with some kinds.
func endedRun(t *testing.T, kinds ...wire.OriginalKind) (run EndedRun, file string) {
	run = EndedRun{Originals: t.TempDir()}
	file = filepath.Join(t.TempDir(), "out", "file")
	log := string(rune(wire.DrewSecret)) + wire.InputEnd
	for _, kind := range kinds {
		log += string(rune(kind)) + filepath.Dir(file) + wire.InputEnd
	}
	testfiles.Write(t, filepath.Join(run.Originals, wire.OriginalsLog), log)
	testfiles.Write(t, file, "text")
	return run, file
}

func TestUndoRemovesAnUnlistedFileOnlyFromARenamedFolder(t *testing.T) {
	for name, test := range map[string]struct {
		kinds []wire.OriginalKind
		stays bool
	}{
		"another package has written into a new folder": {[]wire.OriginalKind{wire.WasAbsent}, true},
		"the run has renamed a full folder":             {[]wire.OriginalKind{wire.WasAbsent, wire.IsReplaced}, false},
	} {
		run, file := endedRun(t, test.kinds...)
		changes := run.Changes()
		if err := changes.Undo(); err != nil || userfile.Exists(file) != test.stays {
			t.Errorf("%s: expected an undo after which the file exists: %t, found the error %v", name, test.stays, err)
		}
	}
}
