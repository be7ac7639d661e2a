package coordinator

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
)

// offerSocket adds the socket of a template to a command, and returns the child's end, which the caller closes after the start.
// After a failure the result is nil, and the child is never copied.
func (c *child) offerSocket(cmd *exec.Cmd) *os.File {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	c.socket = os.NewFile(uintptr(fds[0]), "to template")
	theirs := os.NewFile(uintptr(fds[1]), "from parent")
	cmd.ExtraFiles = append(cmd.ExtraFiles, theirs)
	for _, variable := range cmd.Env {
		if strings.HasSuffix(variable, "="+c.tempDir) {
			c.folderVariables = append(c.folderVariables, strings.TrimSuffix(variable, c.tempDir))
		}
	}
	return theirs
}

// inProc returns a path below the child's entry in /proc.
func (c *child) inProc(elements ...string) string {
	return filepath.Join("/proc", strconv.Itoa(c.process.Pid), filepath.Join(elements...))
}

// canBeCopied reports whether the initialization has left nothing that all copies would share: a descriptor, a program that it
// has started, or a working directory among its private files.
func (c *child) canBeCopied() bool {
	hasHandle := c.process.WithHandle(func(uintptr) {}) == nil // awaitCopy needs one
	workDir, err := os.Readlink(c.inProc("cwd"))
	if c.socket == nil || !hasHandle || err != nil {
		return false
	}
	return !strings.HasPrefix(workDir, c.tempDir) && !c.hasOwnDescriptors() && !c.hasPrograms()
}

// hasOwnDescriptors ignores those of Go's runtime: its poller, which a copy renews, and the limits of its control group. It also
// ignores those that vmreplay has inherited, such as the pipes of make, because all children share them anyway.
func (c *child) hasOwnDescriptors() bool {
	entries, err := os.ReadDir(c.inProc("fd"))
	return err != nil || slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		fd, _ := strconv.Atoi(entry.Name())                    // each name is a number
		target, _ := os.Readlink(c.inProc("fd", entry.Name())) // an unknown target counts as the program's
		inParent, err := os.Readlink("/proc/self/fd/" + entry.Name())
		isInherited := err == nil && inParent == target
		isOfRuntime := target == "anon_inode:[eventpoll]" || target == "anon_inode:[eventfd]" || strings.HasPrefix(target, "/sys/fs/cgroup/")
		return fd > ipc.LastFromParent && !isInherited && !isOfRuntime
	})
}

func (c *child) hasPrograms() bool {
	lists, _ := filepath.Glob(c.inProc("task", "*", "children")) // the pattern is valid
	return slices.ContainsFunc(lists, func(list string) bool {
		children, _ := os.ReadFile(list) // the thread may have ended
		return len(children) > 0
	})
}

// ownFolder returns the path by which the parent reaches a child's temporary folder. The child may have covered that folder with a
// file system that only its own mount namespace has.
func (c *child) ownFolder() string { return c.inProc("root", c.tempDir) }

// describeFiles returns a text that changes with any file in a child's temporary folder.
func (c *child) describeFiles() string {
	var text strings.Builder
	_ = filepath.Walk(c.ownFolder(), func(path string, info fs.FileInfo, err error) error { // the text has each error
		if err != nil {
			fmt.Fprintln(&text, err)
		} else {
			fmt.Fprintln(&text, path, info.Size(), info.ModTime().UnixNano())
		}
		return nil
	})
	return text.String()
}

// isUnchanged reports whether a copy would still equal a child that has just started. The goroutines of the original's
// initialization go on, and a copy that bypasses package os may have written to the original's folder.
func (t *template) isUnchanged() bool {
	files := t.original.describeFiles()
	t.files = cmp.Or(t.files, files)
	return files == t.files && !t.original.hasOwnDescriptors()
}

// giveFiles gives a copy that has sent its first frame the files of the original.
func (t *template) giveFiles(c *child) error {
	return copyFolder(t.original.ownFolder(), c.ownFolder())
}

// fork returns a copy of the original that has not sent its first frame yet, or nil.
func (t *template) fork(output io.Writer) *child {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.startsAfresh || !t.isUnchanged() {
		return nil
	}
	c, ends, err := newChild(t.original.launch, output)
	if err != nil {
		return nil
	}
	defer ends.close()
	printed, toOutput, err := os.Pipe()
	if err == nil {
		defer toOutput.Close()
		err = t.startCopy(c, ipc.ChildPipes{Output: int(toOutput.Fd()), FromParent: int(ends.fromParent.Fd()), ToParent: int(ends.toParent.Fd())})
	}
	if err != nil {
		printed.Close()
		c.discard()
		return nil
	}
	go t.awaitCopy(c, printed)
	return c
}

// startCopy gives c a process.
func (t *template) startCopy(c *child, pipes ipc.ChildPipes) error {
	original := t.original
	if err := ipc.SendPipes(original.socket, pipes); err != nil {
		return err
	}
	request := &ipc.Fork{}
	for _, start := range original.folderVariables {
		request.Env = append(request.Env, start+c.tempDir)
	}
	forked, err := t.ask(&ipc.Frame{Fork: request})
	if err != nil {
		return err
	}
	c.process, err = os.FindProcess(forked.Pid)
	return err
}

// copyFolder is like os.CopyFS, but keeps the permissions.
func copyFolder(from, to string) error {
	files := os.DirFS(from)
	if err := os.CopyFS(to, files); err != nil {
		return err
	}
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type() == fs.ModeSymlink {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		return os.Chmod(filepath.Join(to, name), info.Mode())
	})
}

// ask sends a frame to the original, and returns its answer. The caller holds mu.
func (t *template) ask(f *ipc.Frame) (*ipc.Forked, error) {
	sendErr := t.original.wire.Send(f)
	answer, err := t.original.receiveInTime()
	if err := cmp.Or(sendErr, err); err != nil {
		return nil, err
	}
	if answer.Forked == nil || answer.Forked.Pid == 0 {
		return nil, errors.New("the template has no copy")
	}
	return answer.Forked, nil
}

// awaitCopy is child.run for a copy. The copy is a child of the original, so only the original can learn its exit status.
func (t *template) awaitCopy(c *child, printed *os.File) {
	defer printed.Close()
	drained := make(chan error)
	go func() {
		_, err := io.Copy(&c.output, printed)
		drained <- err
	}()
	_ = c.process.WithHandle(ipc.AwaitReadable) // canBeCopied has seen that this system has handles
	_ = printed.SetReadDeadline(time.Now().Add(drainTimeout))
	c.hasSurvivor = <-drained != nil
	c.killPrograms()
	c.status = t.reap(c.process.Pid)
	c.markEnded()
}

// reap returns the status of a copy that has exited. If the original has ended, the kernel has killed the copy with it.
func (t *template) reap(pid int) syscall.WaitStatus {
	t.mu.Lock()
	defer t.mu.Unlock()
	reaped, err := t.ask(&ipc.Frame{Reap: &ipc.Forked{Pid: pid}})
	if err != nil {
		return syscall.WaitStatus(syscall.SIGKILL)
	}
	return syscall.WaitStatus(reaped.Status)
}
