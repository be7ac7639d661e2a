package goargs

import "slices"

// MayBeCached reports whether go test may answer from its cache. It is true if only the go command knows.
func (g GoTestArgs) MayBeCached() bool {
	namesPackages := len(g.Packages) > 0
	return namesPackages && len(g.Rest) == 0 && !g.HasAny("count", "exec")
}

// CacheFlags returns the flags by which a user's usual commands differ, so that each can keep its own results.
func (g GoTestArgs) CacheFlags() []string {
	flags := slices.Concat(g.Settings(), g.InEffect("run", "skip", "v", "json"))
	if g.MeasuresCoverage() {
		flags = append(flags, "-cover")
	}
	return flags
}
