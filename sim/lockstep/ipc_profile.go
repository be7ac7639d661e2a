package lockstep

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"syscall"
	"time"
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
	cpu, err := createOnHost(name + ".cpu")
	if err != nil {
		return nil, err
	}
	return func() error {
		pprof.StopCPUProfile()
		heap, err := createOnHost(name + ".heap")
		if err == nil {
			err = cmp.Or(pprof.Lookup("allocs").WriteTo(heap, 0), heap.Close())
		}
		return cmp.Or(err, cpu.Close())
	}, pprof.StartCPUProfile(cpu)
}

// createOnHost is os.Create, except that the file is not redirected to the pod's private copies.
func createOnHost(name string) (*os.File, error) {
	fd, err := syscall.Open(name, syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return nil, &os.PathError{Op: "create", Path: name, Err: err}
	}
	return os.NewFile(uintptr(fd), name), nil
}
