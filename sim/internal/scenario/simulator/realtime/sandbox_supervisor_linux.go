package realtime

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Go cannot run code between fork and exec, so vmreplay starts itself in the new namespaces under this name. That
// process is number 1 there, so the kernel kills whatever the program leaves behind.
const supervisorName = "vmreplay-sandbox"

const (
	controlFD = 3
	// programPath is where the program's binary appears in the sandbox.
	programPath = "/.program"
)

// init runs on the main thread, whose privileges the program inherits.
func init() {
	if len(os.Args) == 2 && os.Args[0] == supervisorName {
		supervise(os.Args[1])
		os.Exit(1)
	}
}

// supervise answers requests until vmreplay goes away. It exits with the program's status.
func supervise(spec string) {
	unix.CloseOnExec(controlFD)
	var s SandboxSpec
	err := json.Unmarshal([]byte(spec), &s)
	if err == nil {
		err = s.enter()
	}
	if reply("", err); err != nil {
		return
	}
	var pid int
	for request := make([]byte, 1); ; {
		n, err := unix.Read(controlFD, request)
		switch {
		case errors.Is(err, unix.EINTR):
		case n != 1:
			return
		case request[0] == requestStart:
			pid, err = s.start()
			reply("", err)
		case request[0] == requestCPU:
			reply(cpuTime(pid))
		default:
			fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
			reply("", err, fd)
			unix.Close(fd)
		}
	}
}

func cpuTime(pid int) (string, error) {
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|2), &used) // the clock that clock_getcpuclockid(3) returns
	return time.Duration(used.Nano()).String(), err
}

func reply(result string, err error, fds ...int) {
	text, rights := accepted+result, []byte(nil)
	if err != nil {
		text = err.Error()
	} else if len(fds) > 0 {
		rights = unix.UnixRights(fds...)
	}
	_ = unix.Sendmsg(controlFD, []byte(text), rights, nil, 0) // if vmreplay has gone, the next read ends the supervisor
}

// enter builds the container around the calling process.
func (s *SandboxSpec) enter() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return os.NewSyscallError("mount", err)
	}
	mounts := map[string]string{programPath: s.Program}
	for _, name := range []string{"/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/bin", "/lib", "/lib64", "/dev/null", "/dev/zero", "/dev/urandom"} {
		mounts[name] = name
	}
	for name, source := range mounts {
		if err := bindReadOnly(source, filepath.Join(s.Root, name)); err != nil {
			return fmt.Errorf("mounting %s: %w", source, err)
		}
	}
	if proc := filepath.Join(s.Root, "proc"); os.MkdirAll(proc, 0o755) == nil {
		_ = unix.Mount("proc", proc, "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "") // some container runtimes forbid it, and few programs need it
	}
	return errors.Join(raiseLoopback(), unix.Sethostname([]byte(s.Hostname)), unix.Chroot(s.Root), unix.Chdir("/"))
}

// bindReadOnly makes a file or directory of the host appear at another path. It does nothing if the host lacks it.
func bindReadOnly(source, target string) error {
	info, err := os.Stat(source)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if info.IsDir() {
		err = os.MkdirAll(target, 0o755)
	} else if err = os.MkdirAll(filepath.Dir(target), 0o755); err == nil {
		err = os.WriteFile(target, nil, 0o600)
	}
	if err == nil {
		err = unix.Mount(source, target, "", unix.MS_BIND|unix.MS_REC, "")
	}
	if err == nil {
		err = unix.MountSetattr(unix.AT_FDCWD, target, unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY})
	}
	return err
}

func raiseLoopback() error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, request)
}

// start starts the program without the capabilities to undo the mounts or leave its root. As in a container, the program
// may listen below port 1024. The sysctl for that is read-only if vmreplay itself runs in a container.
func (s *SandboxSpec) start() (pid int, _ error) {
	if err := errors.Join(
		unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0),
		unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_RAISE, unix.CAP_NET_BIND_SERVICE, 0, 0),
		unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0),
	); err != nil {
		return 0, err
	}
	pid, err := syscall.ForkExec(programPath, s.Args, &syscall.ProcAttr{Dir: s.WorkingDir, Env: s.Env, Files: []uintptr{0, 1, 2}})
	if err != nil {
		return 0, fmt.Errorf("starting %s: %w", s.Program, err)
	}
	go func() {
		for {
			var status unix.WaitStatus
			if ended, _ := unix.Wait4(-1, &status, 0, nil); ended != pid {
				continue // interrupted, or an orphan has ended
			}
			if status.Signaled() {
				os.Exit(128 + int(status.Signal()))
			}
			os.Exit(status.ExitStatus())
		}
	}()
	return pid, nil
}
