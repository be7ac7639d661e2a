package lockstep

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

// An isolated program runs in new network, mount, PID and IPC namespaces. Go cannot run code between
// fork and exec, so the operator's binary first starts itself there as the supervisor. The
// supervisor arranges the mounts, starts the program and exits with the program's status. It is
// process 1 of its namespace, so the kernel kills whatever the program leaves behind.

// Constants of Linux that package syscall lacks.
const (
	capChown, capDACOverride, capFOwner  = 0, 1, 3 // an overlay uses these of the process that mounted it
	capSetPCap, capNetAdmin, capSysAdmin = 8, 12, 21

	sysMountSetattr = 442
	atRecursive     = 0x8000
	mountReadOnly   = 1

	prSetSecureBits, secureNoRootLocked = 28, 3
	prSetNoNewPrivs                     = 38
	prCapAmbient, prCapAmbientClearAll  = 47, 4
)

// closedFile in ProcAttr.Files leaves a file descriptor closed.
const closedFile = ^uintptr(0)

func (namespaces) start(path string, args []string, attr syscall.ProcAttr, start starter, uses *useLog) (int, error) {
	var status [2]int
	if err := syscall.Pipe2(status[:], syscall.O_CLOEXEC); err != nil {
		return 0, err
	}
	defer syscall.Close(status[0])
	attr.Files = slices.Clone(attr.Files)
	for len(attr.Files) < 3 {
		attr.Files = append(attr.Files, closedFile)
	}
	dir := attr.Dir
	if dir == "" {
		dir, _ = syscall.Getwd() // on failure, the supervisor reports that it cannot enter ""
	}
	files := cmp.Or(podFiles, &mounts{})
	args = append([]string{supervisorName, strconv.Itoa(len(attr.Files)), files.private, strings.Join(files.hidden, "\n"), dir, path}, args...)
	attr.Dir, attr.Files = "", append(attr.Files, uintptr(status[1]))
	attr.Env = slices.DeleteFunc(slices.Clone(attr.Env), func(variable string) bool { return strings.HasPrefix(variable, "VMREPLAY_") })
	pid, err := startSupervisor(args, attr, start)
	syscall.Close(status[1])
	if err != nil {
		return 0, err
	}
	report := make([]byte, 512)
	n, err := syscall.Read(status[0], report)
	for err == syscall.EINTR { //nolint:errorlint // package syscall does not wrap errors
		n, err = syscall.Read(status[0], report)
	}
	number, writable, _ := strings.Cut(string(report[:max(n, 0)]), " ")
	if writable != "" {
		uses.record("files", writable)
	}
	if number == "0" {
		return pid, nil
	}
	_, _ = syscall.Wait4(pid, nil, 0, nil) // the supervisor exits after a failure
	if attr.Sys.PidFD != nil && *attr.Sys.PidFD >= 0 {
		syscall.Close(*attr.Sys.PidFD)
	}
	if errno, _ := strconv.Atoi(number); errno > 0 {
		return 0, syscall.Errno(errno)
	}
	return 0, syscall.ECHILD
}

// startSupervisor creates the namespaces in a user namespace, which needs no privilege, or else
// without one, which root may do where user namespaces are turned off.
func startSupervisor(args []string, attr syscall.ProcAttr, start starter) (int, error) {
	given := attr.Sys
	plain := syscall.SysProcAttr{
		Setsid: given.Setsid, Setpgid: given.Setpgid, PidFD: given.PidFD, Pdeathsig: syscall.SIGKILL,
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC,
	}
	user := plain
	user.Cloneflags |= syscall.CLONE_NEWUSER
	user.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	user.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	user.AmbientCaps = []uintptr{capChown, capDACOverride, capFOwner, capSetPCap, capNetAdmin, capSysAdmin}
	var why unavailableError
	for _, attr.Sys = range []*syscall.SysProcAttr{&user, &plain} {
		pid, err := start("/proc/self/exe", args, &attr)
		cause := ""
		switch err { //nolint:errorlint // package syscall does not wrap errors
		case syscall.EPERM, syscall.EACCES:
			cause = "a container's seccomp profile, AppArmor or a sysctl forbids user namespaces"
		case syscall.ENOSPC, syscall.EUSERS:
			cause = "a sysctl such as user.max_user_namespaces allows no more"
		case syscall.EINVAL, syscall.ENOSYS:
			if slices.ContainsFunc(slices.Concat(args, attr.Env), func(text string) bool { return strings.Contains(text, "\x00") }) {
				return 0, err
			}
			cause = "the kernel does not have them"
		default:
			return pid, err
		}
		if why == "" {
			why = unavailableError("cannot create namespaces: " + err.Error() + ": " + cause)
		}
	}
	return 0, why
}

// supervise runs during initialization, and so on the main thread, whose privileges the program
// inherits. It writes to the status pipe the error number of the program's start, and why the host's
// files are writable if they are.
func (n namespaces) supervise(args []string) {
	status, _ := strconv.Atoi(args[0]) // start has formatted it
	private, hidden, dir, path := args[1], strings.Split(args[2], "\n"), args[3], args[4]
	syscall.CloseOnExec(status)
	n.raiseLoopback()
	writable := ""
	if err := protectFiles(private, hidden); err != nil {
		writable = err.Error()
	}
	// Without capabilities, the program cannot undo the mounts. These calls fail only where the mounts did.
	for _, option := range [][2]uintptr{{prSetSecureBits, secureNoRootLocked}, {prCapAmbient, prCapAmbientClearAll}, {prSetNoNewPrivs, 1}} {
		_, _, _ = syscall.RawSyscall6(syscall.SYS_PRCTL, option[0], option[1], 0, 0, 0, 0)
	}
	files := make([]uintptr, status)
	for fd := range files {
		var info syscall.Stat_t
		if files[fd] = uintptr(fd); syscall.Fstat(fd, &info) != nil {
			files[fd] = closedFile
		}
	}
	pid, err := syscall.ForkExec(path, args[5:], &syscall.ProcAttr{Dir: dir, Env: os.Environ(), Files: files})
	errno, _ := err.(syscall.Errno) //nolint:errorlint // package syscall does not wrap errors
	// The write fails if the operator died before the kernel was asked to kill this process with it.
	if _, lost := syscall.Write(status, []byte(strconv.Itoa(int(errno))+" "+writable)); lost != nil || err != nil {
		syscall.Exit(1)
	}
	for fd := range status + 1 {
		syscall.Close(fd) // a reader of the program's output must see its end
	}
	for {
		var ended syscall.WaitStatus
		if got, _ := syscall.Wait4(-1, &ended, 0, nil); got != pid {
			continue // interrupted, or an orphan has ended
		}
		if ended.Signaled() {
			syscall.Exit(128 + int(ended.Signal())) // process 1 cannot kill itself with the signal
		}
		syscall.Exit(ended.ExitStatus())
	}
}

func (namespaces) raiseLoopback() {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer syscall.Close(fd)
	request := struct { // struct ifreq
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}{name: [syscall.IFNAMSIZ]byte{'l', 'o'}, flags: syscall.IFF_UP}
	_, _, _ = syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.SIOCSIFFLAGS, uintptr(unsafe.Pointer(&request)))
}

// protectFiles covers the hidden files and makes everything read-only except the private directory.
// Where the kernel allows it, writes below /tmp go to the operator's private copies.
func protectFiles(private string, hidden []string) error {
	if private == "" { // a binding has the host's files, and so have its programs
		return nil
	}
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return os.NewSyscallError("mount", err)
	}
	fd, err := syscall.Open(private, syscall.O_RDONLY|syscall.O_CLOEXEC, 0) // the overlay may cover the directory
	if err != nil {
		return os.NewSyscallError("open", err)
	}
	defer syscall.Close(fd)
	source, writable := "/proc/self/fd/"+strconv.Itoa(fd), []string{private}
	if overlayTmp(source) == nil {
		writable = append(writable, "/tmp")
	}
	if err := syscall.Mount(source, private, "", syscall.MS_BIND, ""); err != nil {
		return os.NewSyscallError("mount", err)
	}
	for _, name := range hidden {
		// Both calls fail for a file that the program cannot reach either.
		if syscall.Mount("tmpfs", name, "tmpfs", 0, "") != nil {
			_ = syscall.Mount(os.DevNull, name, "", syscall.MS_BIND, "")
		}
	}
	// Some container runtimes forbid a new /proc. The program then sees the host's processes, but cannot signal them.
	_ = syscall.Mount("proc", "/proc", "proc", syscall.MS_NOSUID|syscall.MS_NODEV|syscall.MS_NOEXEC, "")
	if syscall.Mount("tmpfs", "/dev/shm", "tmpfs", 0, "") == nil {
		writable = append(writable, "/dev/shm")
	}
	if err := setMount("/", atRecursive, mountReadOnly, 0); err != nil {
		return err
	}
	for _, name := range writable {
		if err := setMount(name, 0, 0, mountReadOnly); err != nil {
			return err
		}
	}
	return nil
}

// overlayTmp mounts the private copies over /tmp, in which many operators let a program work.
func overlayTmp(private string) error {
	upper := filepath.Join((&mounts{private: private}).copies(), "tmp")
	if err := os.MkdirAll(upper, 0o755); err != nil {
		return err
	}
	// Each mount needs a work directory of its own. Before a run, random names repeat, but MkdirTemp tries again.
	work, err := os.MkdirTemp(private, "overlay")
	if err != nil {
		return err
	}
	err = syscall.Mount("overlay", "/tmp", "overlay", 0, "userxattr,lowerdir=/tmp,upperdir="+upper+",workdir="+work)
	_ = os.Chmod(filepath.Join(work, "work"), 0o700) // the kernel creates it with mode 0, which would hinder its removal
	return err
}

// setMount calls mount_setattr(2), which Linux has since 5.12.
func setMount(name string, flags uintptr, set, unset uint64) error {
	path, err := syscall.BytePtrFromString(name)
	if err != nil {
		return err
	}
	attributes := [4]uint64{set, unset} // struct mount_attr
	// The path is absolute, so the kernel ignores the first argument.
	_, _, errno := syscall.Syscall6(sysMountSetattr, 0, uintptr(unsafe.Pointer(path)), flags, uintptr(unsafe.Pointer(&attributes)), unsafe.Sizeof(attributes), 0)
	if errno != 0 {
		return os.NewSyscallError("mount_setattr", errno)
	}
	return nil
}
