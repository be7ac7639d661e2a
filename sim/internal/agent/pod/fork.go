package pod

import (
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

// templateFolder is the private directory of the process from which this one was forked, or "". A package may have stored a path in
// it during its initialization, such as the result of os.TempDir. Such a path leads to this process's own private directory.
var templateFolder string

// afterFork moves a copy of a process to the private directory that its variables name. The parent fills that directory afterwards.
func (p *programs) afterFork() error {
	p.started = map[int]bool{os.Getpid(): true} // a signal to the template would end all its copies
	templateFolder = podFiles.private
	podFiles.private = os.Getenv(envAccount)
	podFiles.hostPaths[serviceAccount] = podFiles.private
	s, err := view.SystemIsolator()
	if err != nil {
		return err
	}
	return s.MoveIntoMemory()
}

// inPrivate returns the host path of a file in the process's private directory, or "" for any other file.
func (m *mounts) inPrivate(name string) string {
	switch {
	case hostfile.IsBelow(name, m.private):
		return name
	case templateFolder != "" && hostfile.IsBelow(name, templateFolder):
		return m.private + strings.TrimPrefix(name, templateFolder)
	}
	return ""
}
