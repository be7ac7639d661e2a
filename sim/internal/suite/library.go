package suite

import "github.com/vmreplay/vmreplay/sim/internal/build/copies"

// guestEntry makes the patched runtime call guest.Main. It uses packages that only the standard library may import.
const guestEntry = `package guest

import (
	"internal/synctest"
	"internal/testlog"
	_ "unsafe"
	"vmreplay/guest/machine"
)

//go:linkname mainHook runtime.vmreplayMain
var mainHook = func(initialize, main func()) {
	machine.SetTestLogger = func(l *machine.InputLog) { testlog.SetLogger(l) }
	Main(synctest.Run, initialize, main)
}
`

// Library returns the files that the builder adds to the standard library.
func Library() (map[string][]byte, error) {
	files, err := copies.ForStandardLibrary(copies.Guest)
	if err != nil {
		return nil, err
	}
	files["guest/entry.go"] = []byte(guestEntry)
	return files, nil
}
