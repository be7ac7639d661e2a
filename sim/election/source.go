package election

import _ "embed"

// Source is that of this package, to be compiled into a module that does not require this one.
//
//go:embed election.go
var Source []byte
