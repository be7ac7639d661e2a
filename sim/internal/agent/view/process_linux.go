package view

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// Go cannot run code between fork and exec. An isolated command's binary therefore first starts under this name in the new
// namespaces, enters the view, and replaces itself with the real command. The command is process 1, so the kernel kills
// whatever it leaves behind.
const viewEntryName = "vmreplay-view"

// Constants of Linux that package syscall lacks.
const (
	capChown, capDACOverride, capFOwner, capFSetID, capKill = 0, 1, 3, 4, 5
	capSetGID, capSetUID, capSetPCap                        = 6, 7, 8
	capNetBindService, capNetAdmin, capNetRaw               = 10, 12, 13
	capSysAdmin                                             = 21
	capabilityVersion                                       = 0x20080522

	prSetNoNewPrivs = 38
)

// init runs on the main thread, whose privileges the command inherits.
func init() {
	if len(os.Args) == 0 || os.Args[0] != viewEntryName {
		return
	}
	if err := enterViewAndExec(); err != nil {
		_, _ = os.Stderr.WriteString(err.Error() + "\n") // the exit code reports the failure too
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

// enterViewAndExec returns nil only if no command follows the view: see probeView.
func enterViewAndExec() error {
	line, err := os.ReadFile("/proc/self/cmdline") // the patched package os hides the arguments of a child
	if err != nil {
		return err
	}
	view, command := parseView(strings.Split(strings.TrimSuffix(string(line), "\x00"), "\x00")[1:])
	dir, err := syscall.Getwd()
	if err != nil {
		return os.NewSyscallError("getwd", err)
	}
	if err := (namespaces{}).MoveIntoMemory(); err != nil {
		return err
	}
	// The command watches the attempts of its programs in the new network.
	if err := view.isolate(1<<capNetAdmin | 1<<capNetRaw); err != nil || len(command) == 0 {
		return err
	}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	return os.NewSyscallError("exec", syscall.Exec(command[0], command[1:], os.Environ()))
}

// isolate prepares the new namespaces of the calling process, and gives up the privileges with which its programs could leave them.
// inherited is the argument of dropPrivileges.
func (v *FileView) isolate(inherited uint32) error {
	namespaces{}.RaiseLoopback()
	if err := v.enter(); err != nil {
		return err
	}
	return dropPrivileges(inherited)
}

// dropPrivileges affects the programs that the calling thread executes. Root keeps the capabilities that apply only to the
// view's files, network and processes, so that a test behaves as it does outside. Any other user keeps only those among them
// whose bits are set in inherited.
func dropPrivileges(inherited uint32) error {
	kept := []uintptr{capChown, capDACOverride, capFOwner, capFSetID, capKill, capSetGID, capSetUID, capNetBindService, capNetAdmin, capNetRaw}
	for capability := range uintptr(64) {
		if slices.Contains(kept, capability) {
			continue
		}
		_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_CAPBSET_DROP, capability, 0)
		if errno != 0 && errno != syscall.EINVAL { // the kernel has fewer than 64
			return os.NewSyscallError("prctl", errno)
		}
	}
	header := [2]uint32{capabilityVersion}
	var sets [2]struct{ effective, permitted, inheritable uint32 }
	if _, _, errno := syscall.RawSyscall(syscall.SYS_CAPGET, uintptr(unsafe.Pointer(&header)), uintptr(unsafe.Pointer(&sets)), 0); errno != 0 {
		return os.NewSyscallError("capget", errno)
	}
	sets[0].inheritable &= inherited // which also limits the ambient set
	sets[1].inheritable = 0
	if _, _, errno := syscall.RawSyscall(syscall.SYS_CAPSET, uintptr(unsafe.Pointer(&header)), uintptr(unsafe.Pointer(&sets)), 0); errno != 0 {
		return os.NewSyscallError("capset", errno)
	}
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, prSetNoNewPrivs, 1, 0, 0, 0, 0); errno != 0 {
		return os.NewSyscallError("prctl", errno)
	}
	return nil
}

// namespaceChoices returns the ways to start a process in new network, mount, PID and IPC namespaces. Root needs no user
// namespace, and so keeps its access to the files of other users. A user namespace needs no privilege.
func namespaceChoices(base syscall.SysProcAttr) []*syscall.SysProcAttr {
	asRoot := base
	asRoot.Pdeathsig = syscall.SIGKILL
	asRoot.Cloneflags = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC
	asUser := asRoot
	asUser.Cloneflags |= syscall.CLONE_NEWUSER
	asUser.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	asUser.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	// An overlay uses the first three capabilities of the process that has mounted it.
	asUser.AmbientCaps = []uintptr{capChown, capDACOverride, capFOwner, capSetPCap, capNetAdmin, capNetRaw, capSysAdmin}
	if os.Geteuid() != 0 {
		return []*syscall.SysProcAttr{&asUser}
	}
	return []*syscall.SysProcAttr{&asRoot, &asUser}
}

// explainNamespaces returns an UnavailableError if the start of a process has failed for its namespaces, and otherwise err.
func explainNamespaces(err error) error {
	if failed, ok := err.(*os.PathError); ok { //nolint:errorlint // package errors may not be initialized yet
		err = failed.Err
	}
	errno, _ := err.(syscall.Errno) //nolint:errorlint // as above
	cause := ""
	switch errno {
	case syscall.EPERM, syscall.EACCES:
		cause = "a container's seccomp profile, AppArmor or a sysctl forbids user namespaces"
	case syscall.ENOSPC, syscall.EUSERS:
		cause = "a sysctl such as user.max_user_namespaces allows no more"
	case syscall.EINVAL, syscall.ENOSYS:
		cause = "the kernel does not have them"
	default:
		return err
	}
	return UnavailableError("cannot create namespaces: " + errno.Error() + ": " + cause)
}

// A copiesPlace says where a view keeps its copies.
type copiesPlace int

const (
	inView copiesPlace = iota
	inTempDir
	inMemoryOverTempDir
)

// probeView builds a view in a process that ends at once, and returns the attributes with which that has worked.
func probeView(copies copiesPlace) (_ *syscall.SysProcAttr, err error) {
	folder, err := os.MkdirTemp("", "vmreplay-view")
	if err != nil {
		return nil, err
	}
	defer hostfile.RemoveFolder(folder)
	for _, attr := range namespaceChoices(syscall.SysProcAttr{Setpgid: true}) {
		var view FileView
		if view.Store, err = os.MkdirTemp(folder, ""); err != nil {
			return nil, err
		}
		if copies != inView {
			view.Copies = filepath.Join(view.Store, "copies")
		}
		var output bytes.Buffer
		cmd := &exec.Cmd{Path: "/proc/self/exe", Args: append([]string{viewEntryName}, view.args()...), Env: []string{}, Stderr: &output, SysProcAttr: attr}
		if copies == inMemoryOverTempDir {
			cmd.Env = []string{envInMemory + "=" + view.Store}
		}
		if err = cmd.Run(); err == nil {
			return attr, nil
		}
		if cmd.Process != nil {
			err = UnavailableError("cannot arrange private files: " + cmp.Or(strings.TrimSpace(output.String()), err.Error()))
		}
	}
	return nil, explainNamespaces(err)
}

var commandAttributes = sync.OnceValues(func() (*syscall.SysProcAttr, error) { return probeView(inView) })

func (namespaces) wrap(cmd *exec.Cmd, view *FileView) error {
	attr, err := commandAttributes()
	if err != nil {
		return err
	}
	cmd.SysProcAttr = attr
	cmd.Args = slices.Concat([]string{viewEntryName}, view.args(), []string{cmd.Path}, cmd.Args)
	return nil
}

func (namespaces) checkForPods() error {
	if memoryAttributes() != nil {
		return nil
	}
	_, err := probeView(inTempDir)
	return err
}
