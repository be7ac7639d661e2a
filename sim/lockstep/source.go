package lockstep

import "embed"

// Source holds this package's source files, for injection into a module that does not require
// vmreplay. It includes the tests and this file, which such a module does not need.
//
//go:embed *.go
var Source embed.FS
