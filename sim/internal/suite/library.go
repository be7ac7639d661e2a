package suite

import (
	"embed"
	"io/fs"
	"path"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/run/apifault"
)

//go:embed guest/*.go guest/inject/*.go guest/naming/*.go guest/wire/*.go
var guestSource embed.FS

// guestEntry makes the patched runtime call guest.Main. It uses names that only a suite's copy of lockstep has,
// and a package that only the standard library may import.
const guestEntry = `package guest

import (
	"internal/testlog"
	_ "unsafe"
	"vmreplay/lockstep"
)

//go:linkname mainHook runtime.vmreplayMain
var mainHook = func(initialize, main func()) {
	setTestLogger = func(l *inputLog) { testlog.SetLogger(l) }
	Main(Lockstep{lockstep.ServeSuite, lockstep.EnterSuite, lockstep.ReportProgress, lockstep.ReportRecoveredPanics, lockstep.TakeBlocks}, initialize, main)
}
`

// Library returns the files that the builder adds to the standard library.
func Library() (map[string][]byte, error) {
	files := map[string][]byte{"guest/entry.go": []byte(guestEntry)}
	if err := addSources(files, ".", guestSource); err != nil {
		return nil, err
	}
	if err := addSources(files, "apifault", apifault.Source); err != nil {
		return nil, err
	}
	return files, nil
}

// addSources copies sources, without their tests, to a folder of the library, and points their imports to the library.
func addSources(files map[string][]byte, folder string, sources embed.FS) error {
	const sim = `"github.com/vmreplay/vmreplay/sim/`
	const library = `"vmreplay/`
	imports := strings.NewReplacer(sim+"internal/suite/", library, sim+"internal/run/", library, sim, library)
	return fs.WalkDir(sources, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(name, "_test.") {
			return err
		}
		text, err := sources.ReadFile(name)
		files[path.Join(folder, name)] = []byte(imports.Replace(string(text)))
		return err
	})
}
