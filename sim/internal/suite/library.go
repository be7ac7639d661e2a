package suite

import (
	"embed"
	"io/fs"
	"strings"
)

//go:embed guest/*.go guest/inject/*.go guest/wire/*.go
var guestSource embed.FS

// guestEntry makes the patched runtime call guest.Main. It uses names that only a suite's copy of lockstep has.
const guestEntry = `package guest

import (
	_ "unsafe"
	"vmreplay/lockstep"
)

//go:linkname mainHook runtime.vmreplayMain
var mainHook = func(initialize, main func()) {
	Main(Lockstep{lockstep.ServeSuite, lockstep.EnterSuite, lockstep.ReportProgress, lockstep.ReportRecoveredPanics, lockstep.TakeBlocks}, initialize, main)
}
`

// Library returns the files that tree.GoTest adds to the standard library.
func Library() (map[string][]byte, error) {
	const sim = `"github.com/vmreplay/vmreplay/sim/`
	imports := strings.NewReplacer(sim+"internal/suite/", `"vmreplay/`, sim, `"vmreplay/`)
	files := map[string][]byte{"guest/entry.go": []byte(guestEntry)}
	return files, fs.WalkDir(guestSource, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(name, "_test.") {
			return err
		}
		text, err := guestSource.ReadFile(name)
		files[name] = []byte(imports.Replace(string(text)))
		return err
	})
}
