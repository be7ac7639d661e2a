package suite

import "github.com/vmreplay/vmreplay/sim/internal/build/copies"

// testBinaryEntry makes the patched runtime call testbinary.Main. It uses packages that only the standard library may import.
const testBinaryEntry = `package testbinary

import (
	"internal/synctest"
	"internal/testlog"
	_ "unsafe"
	"vmreplay/testbinary/machine"
)

//go:linkname mainHook runtime.vmreplayMain
var mainHook = func(initialize, main func()) {
	machine.SetTestLogger = func(l *machine.InputLog) { testlog.SetLogger(l) }
	Main(synctest.Run, initialize, main)
}
`

// Library returns the files that the builder adds to the standard library.
func Library() (map[string][]byte, error) {
	files, err := copies.ForStandardLibrary(copies.TestBinary)
	if err != nil {
		return nil, err
	}
	files["testbinary/entry.go"] = []byte(testBinaryEntry)
	return files, nil
}
