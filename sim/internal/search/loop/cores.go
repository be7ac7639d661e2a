package loop

import (
	"os"
	"runtime"
	"sync"
)

// cores counts the runs that have called addCore. base is GOMAXPROCS without them.
var cores struct {
	sync.Mutex
	base, added int
}

// addCore raises GOMAXPROCS for a run that proceeds beside others in this process, unless the user
// set it, and returns the function that lowers it again. A run alone is faster on a single thread.
func addCore() (remove func()) {
	changeCores(1)
	return func() { changeCores(-1) }
}

func changeCores(by int) {
	if os.Getenv("GOMAXPROCS") != "" {
		return
	}
	cores.Lock()
	defer cores.Unlock()
	if cores.added == 0 {
		cores.base = runtime.GOMAXPROCS(0)
	}
	cores.added += by
	runtime.GOMAXPROCS(min(cores.base+cores.added, runtime.NumCPU()))
}
