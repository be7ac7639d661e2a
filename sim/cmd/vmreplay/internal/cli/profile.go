package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"

	"github.com/spf13/pflag"
)

// EnvProfile passes the folder of --profile to worker processes, and to the agent in the operator's processes.
const EnvProfile = "VMREPLAY_PROFILE"

// A profiler implements the hidden flag --profile, which docs/contributing/testing.md describes.
type profiler struct {
	folder string
	cpu    *bytes.Buffer // nil until the profile has started
}

func (p *profiler) AddFlag(f *pflag.FlagSet) {
	f.StringVar(&p.folder, "profile", os.Getenv(EnvProfile), "write CPU and heap profiles of vmreplay and of the operator to this folder")
	f.Lookup("profile").Hidden = true
}

// start starts the CPU profile, if the flag is set.
func (p *profiler) start() (err error) {
	if p.folder == "" {
		runtime.MemProfileRate = 0 // sampling allocations takes one percent of a search
		return nil
	}
	if p.folder, err = filepath.Abs(p.folder); err == nil {
		err = os.MkdirAll(p.folder, 0o750)
	}
	if err != nil {
		return fmt.Errorf("--profile: expected a folder that can be written: %w", err)
	}
	p.cpu = new(bytes.Buffer)
	return cmp.Or(os.Setenv(EnvProfile, p.folder), pprof.StartCPUProfile(p.cpu))
}

// finish writes the profiles of this process.
func (p *profiler) finish() error {
	if p.cpu == nil {
		return nil
	}
	pprof.StopCPUProfile()
	var heap bytes.Buffer
	name := filepath.Join(p.folder, fmt.Sprintf("vmreplay-%d", os.Getpid()))
	return cmp.Or(pprof.Lookup("allocs").WriteTo(&heap, 0),
		os.WriteFile(name+".cpu", p.cpu.Bytes(), 0o600), os.WriteFile(name+".heap", heap.Bytes(), 0o600))
}
