package gotest

// A scope says which packages run in the simulation. Its folders are absolute, and each may end in "/...".
type scope struct {
	// RealEnvtest lists the folders that are never simulated.
	RealEnvtest []string
	// All includes every package without envtest.
	All bool
}

// includes reports whether a package without envtest is simulated.
func (s scope) includes(dir string) bool { return s.All && !MatchesAny(s.RealEnvtest, dir) }
