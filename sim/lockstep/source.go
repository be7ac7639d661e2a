package lockstep

import _ "embed"

// Source is the source of this package, for compiling it into modules that do not depend on this one.
//
//go:embed lockstep.go
var Source []byte
