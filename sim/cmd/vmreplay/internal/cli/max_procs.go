package cli

import (
	"os"
	"runtime"
)

// SetMaxProcs sets GOMAXPROCS to the number of concurrent runs, unless the user set it. Only one
// goroutine of a run is active at a time; extra threads move it between cores, which makes
// runs about 20% slower.
func SetMaxProcs(runs int) {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(min(runs, runtime.NumCPU()))
	}
}
