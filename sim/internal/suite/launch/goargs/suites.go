package goargs

import "fmt"

// CheckSuiteFlags rejects the flags that cannot work in the simulation. example is the import path of a suite.
func CheckSuiteFlags(g GoTestArgs, example string) error {
	for _, f := range []struct{ name, why string }{
		{"bench", "would measure virtual time"}, {"fuzz", "needs processes that share a real clock"}, {"trace", "needs a goroutine outside the simulation"},
		{"overlay", "would replace the overlay with which vmreplay builds it"},
	} {
		if g.HasAny(f.name) {
			return fmt.Errorf("%s runs in the simulation, where -%s %s: remove the flag from the command or from GOFLAGS, or use go test", example, f.name, f.why)
		}
	}
	return nil
}
