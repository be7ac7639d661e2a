package view

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

// An isolated program runs in new network, mount, PID and IPC namespaces. Go cannot run code between
// fork and exec, so the operator's binary first starts itself there as the supervisor. The
// supervisor enters the view, starts the program and exits with the program's status. It is
// process 1 of its namespace, so the kernel kills whatever the program leaves behind.

// closedFile in ProcAttr.Files leaves a file descriptor closed.
const closedFile = ^uintptr(0)

func (namespaces) Start(view *FileView, path string, args []string, attr syscall.ProcAttr, start Starter) (int, error) {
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
	if !strings.HasPrefix(dir, "/") {
		here, _ := syscall.Getwd() // on failure, the supervisor reports that it cannot enter the directory
		dir = here + "/" + dir
	}
	args = slices.Concat([]string{SupervisorName}, view.args(), []string{strconv.Itoa(len(attr.Files)), dir, path}, args)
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
	number, problem, _ := strings.Cut(string(report[:max(n, 0)]), " ")
	if number == "0" && problem == "" {
		return pid, nil
	}
	_, _ = syscall.Wait4(pid, nil, 0, nil) // the supervisor exits after a failure
	if attr.Sys.PidFD != nil && *attr.Sys.PidFD >= 0 {
		syscall.Close(*attr.Sys.PidFD)
	}
	if problem != "" {
		return 0, UnavailableError("cannot arrange private files: " + problem)
	}
	if errno, _ := strconv.Atoi(number); errno > 0 {
		return 0, syscall.Errno(errno)
	}
	return 0, syscall.ECHILD
}

func startSupervisor(args []string, attr syscall.ProcAttr, start Starter) (pid int, err error) {
	if slices.ContainsFunc(slices.Concat(args, attr.Env), func(text string) bool { return strings.Contains(text, "\x00") }) {
		return 0, syscall.EINVAL // which would otherwise seem to come from a kernel without namespaces
	}
	given := attr.Sys
	for _, attr.Sys = range namespaceChoices(syscall.SysProcAttr{Setsid: given.Setsid, Setpgid: given.Setpgid, PidFD: given.PidFD}) {
		if pid, err = start("/proc/self/exe", args, &attr); err == nil {
			return pid, nil
		}
	}
	return 0, explainNamespaces(err)
}

// Supervise runs during initialization, and so on the main thread, whose privileges the program
// inherits. It writes to the status pipe the error number of the program's start, and why the program
// cannot be isolated if it cannot.
func (namespaces) Supervise(args []string) {
	view, args := parseView(args)
	status, _ := strconv.Atoi(args[0]) // start has formatted it
	dir, path := args[1], args[2]
	syscall.CloseOnExec(status)
	if err := view.isolate(0); err != nil {
		_, _ = syscall.Write(status, []byte("0 "+err.Error())) // fails if the operator has died
		syscall.Exit(1)
	}
	files := make([]uintptr, status)
	for fd := range files {
		var info syscall.Stat_t
		if files[fd] = uintptr(fd); syscall.Fstat(fd, &info) != nil {
			files[fd] = closedFile
		}
	}
	pid, err := syscall.ForkExec(path, args[3:], &syscall.ProcAttr{Dir: dir, Env: os.Environ(), Files: files})
	errno, _ := err.(syscall.Errno) //nolint:errorlint // package syscall does not wrap errors
	// The write fails if the operator died before the kernel was asked to kill this process with it.
	if _, lost := syscall.Write(status, []byte(strconv.Itoa(int(errno)))); lost != nil || err != nil {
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

func (namespaces) RaiseLoopback() {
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
