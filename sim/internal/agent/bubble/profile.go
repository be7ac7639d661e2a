package bubble

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// envProfile names the folder of vmreplay's hidden flag --profile.
const envProfile = "VMREPLAY_PROFILE"

// profileRun starts the CPU profile of one run, if the parent asks for profiles. The function that it
// returns ends that profile and writes one of the heap. Both must be called outside the run's bubble.
func profileRun() (finish func() error, err error) {
	folder := os.Getenv(envProfile)
	if folder == "" {
		return func() error { return nil }, nil
	}
	name := filepath.Join(folder, fmt.Sprintf("operator-%d-%d", os.Getpid(), time.Now().UnixNano()))
	cpu, err := hostfile.Create(name + ".cpu")
	if err != nil {
		return nil, err
	}
	return func() error {
		pprof.StopCPUProfile()
		heap, err := hostfile.Create(name + ".heap")
		if err == nil {
			err = cmp.Or(pprof.Lookup("allocs").WriteTo(heap, 0), heap.Close())
		}
		return cmp.Or(err, cpu.Close())
	}, pprof.StartCPUProfile(cpu)
}
