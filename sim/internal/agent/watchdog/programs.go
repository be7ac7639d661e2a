package watchdog

import (
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// A ProgramUse is the work of the programs that a process has started, and of their descendants.
type ProgramUse struct {
	cpu     time.Duration // includes the programs that have ended
	busiest string        // the name of the running program that has used the most
}

// A hostProcess is what /proc/PID/stat says about a process.
type hostProcess struct {
	pid, parent int
	name        string
	own, reaped time.Duration // the CPU time of the process, and of the children that it has waited for
}

// ProgramsOf returns the work of the programs that a process has started.
func ProgramsOf(pid int) ProgramUse { return programsBelow(pid, hostProcesses()) }

// programsBelow adds up the work of the descendants of a process.
func programsBelow(pid int, all []hostProcess) (use ProgramUse) {
	var most time.Duration
	for family, i := []int{pid}, 0; i < len(family); i++ {
		for _, p := range all {
			if p.pid == family[i] {
				use.cpu += p.reaped
			}
			if p.parent != family[i] || slices.Contains(family, p.pid) {
				continue
			}
			family, use.cpu = append(family, p.pid), use.cpu+p.own
			if p.own > most {
				most, use.busiest = p.own, p.name
			}
		}
	}
	return use
}

// hostProcesses returns the processes of the host, or none on a system without /proc. It avoids
// package os, whose reads would count as those of the pod.
func hostProcesses() (all []hostProcess) {
	text := make([]byte, 1024)
	for _, name := range hostfile.NamesIn("/proc") {
		if name[0] < '0' || name[0] > '9' {
			continue
		}
		fd, err := syscall.Open("/proc/"+name+"/stat", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
		if err != nil {
			continue // the process has ended
		}
		n, _ := syscall.Read(fd, text) // after a failure, there is nothing to parse
		syscall.Close(fd)
		if p, ok := parseProcess(string(text[:max(n, 0)])); ok {
			all = append(all, p)
		}
	}
	return all
}

// parseProcess reads a line in the format of proc_pid_stat(5), whose name may contain any character.
func parseProcess(line string) (_ hostProcess, ok bool) {
	const tick = 10 * time.Millisecond // USER_HZ is 100
	pid, rest, _ := strings.Cut(line, " (")
	end := strings.LastIndex(rest, ")")
	fields := strings.Fields(rest[end+1:])
	if end < 0 || len(fields) < 15 {
		return hostProcess{}, false
	}
	number := func(text string) int {
		n, _ := strconv.Atoi(text) // the kernel has formatted it
		return n
	}
	cpu := func(i int) time.Duration { return time.Duration(number(fields[i])+number(fields[i+1])) * tick }
	return hostProcess{pid: number(pid), parent: number(fields[1]), name: rest[:end], own: cpu(11), reaped: cpu(13)}, true
}
