package execute

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/leftovers"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A confinement says how a run is kept from the user's files. A test binary and the programs that it starts always see the
// same files, so there are three cases beside the plain run:
//
//   - Normally, the kernel gives all of them the same private copies.
//   - Where it cannot, package os gives the binary private copies, and no program starts.
//   - With the user's consent, all of them use the user's files there instead.
type confinement struct {
	// hasOwnView reports the first case. The binary is then process 1 of its namespace.
	hasOwnView bool
	// refusal says why no program starts in the second case, and is otherwise nil.
	refusal error
	// usesHost reports the third case.
	usesHost bool
	// tempLog is wire.MachineSettings.TempLog.
	tempLog string
	// release must be called when the binary has ended.
	release func()
}

// hostFiles is held by a run that uses the user's files. Two runs at once could each restore a file to the other's content.
var hostFiles sync.Mutex

// confine prepares the command of a run. search is nil unless the run has a FaultPlan.
func confine(cmd *exec.Cmd, c *suite.Invocation, search *wire.SearchSettings, j journal) confinement {
	cmd.SysProcAttr = isolatedProcess()
	if c.IsFirstRun() {
		return confinement{tempLog: c.TempLog, release: func() {}}
	}
	shared := []string{j.folder()}
	if search != nil && search.Folder != "" {
		search.Folder = filepath.Join(search.Folder, "shared") // the folder itself may hold the binary, or a copy of the repository
		if os.MkdirAll(search.Folder, 0o700) == nil {          // otherwise each run does the work itself
			shared = append(shared, search.Folder)
		}
	}
	release, err := view.IsolateCommand(cmd, leftovers.Read(c.TempLog).Entries(), shared...)
	if search != nil {
		search.IsIsolated = err == nil || !isolation.HasConsent()
	}
	switch {
	case err == nil:
		return confinement{hasOwnView: true, release: release}
	case !isolation.HasConsent():
		return confinement{refusal: err, release: func() {}}
	}
	hostFiles.Lock()
	tempLog := filepath.Join(j.folder(), "temp")
	return confinement{usesHost: true, tempLog: tempLog, release: func() {
		leftovers.Read(tempLog).Remove()
		hostFiles.Unlock()
	}}
}
