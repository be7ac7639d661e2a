package execute

import (
	"errors"
	"os"
	"sync"
	"syscall"
)

// isolatedProcess returns the attributes of a process with a network namespace of its own, or nil if the system allows none.
// The suite itself never opens a socket, but the programs that it starts do.
var isolatedProcess = sync.OnceValue(withOwnNetwork)

// withOwnNetwork tries the attributes for root, and then those within a user namespace.
func withOwnNetwork() *syscall.SysProcAttr {
	const capNetAdmin = 12 // lets the process raise its loopback interface
	const capNetRaw = 13   // lets the process see what its programs try to reach
	asRoot := syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL, Cloneflags: syscall.CLONE_NEWNET}
	asUser := asRoot
	asUser.Cloneflags |= syscall.CLONE_NEWUSER
	asUser.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	asUser.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	asUser.AmbientCaps = []uintptr{capNetAdmin, capNetRaw}
	for _, attr := range []*syscall.SysProcAttr{&asRoot, &asUser} {
		// No program is below a device, so this error means that every step before the exec has succeeded.
		if _, err := syscall.ForkExec(os.DevNull+"/none", nil, &syscall.ProcAttr{Sys: attr}); errors.Is(err, syscall.ENOTDIR) {
			return attr
		}
	}
	return nil
}
