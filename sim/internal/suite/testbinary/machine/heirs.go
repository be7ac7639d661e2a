package machine

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// An heir is a process that outlives the program which has started it, and still holds that program's output. git leaves
// one behind when it is killed, and so does a shell with a background job. Cmd.Wait returns only when the heir has ended too.

// outputPipes returns the pipes to which a program is about to write, as /proc names them. It leaves out the suite's own output.
func outputPipes(attr *syscall.ProcAttr) (pipes []string) {
	const stdout, stderr = 1, 2
	own := []string{targetOf(stdout), targetOf(stderr)}
	for i, fd := range attr.Files {
		var info syscall.Stat_t
		isPipe := syscall.Fstat(int(fd), &info) == nil && info.Mode&syscall.S_IFMT == syscall.S_IFIFO
		if target := targetOf(int(fd)); i >= stdout && isPipe && target != "" && !slices.Contains(own, target) {
			pipes = append(pipes, target)
		}
	}
	return pipes
}

// targetOf returns "" on a system without /proc.
func targetOf(fd int) string {
	target, _ := os.Readlink("/proc/self/fd/" + strconv.Itoa(fd))
	return target
}

// hasHeir reports whether another process holds one of some pipes.
func hasHeir(pipes []string) bool {
	self, _ := os.Readlink("/proc/self")
	links, _ := filepath.Glob("/proc/[0-9]*/fd/*") // the pattern is valid
	return slices.ContainsFunc(links, func(link string) bool {
		target, _ := os.Readlink(link) // the process may have just ended
		return slices.Contains(pipes, target) && filepath.Dir(link) != "/proc/"+self+"/fd"
	})
}
