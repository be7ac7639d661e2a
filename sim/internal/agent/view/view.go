package view

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// A FileView describes the files of an isolated process and of its descendants. They find the host's files at the usual
// paths, but the kernel redirects each write to a private copy. The host's sockets and devices are out of reach.
type FileView struct {
	// Store is a folder of the host in which the view is assembled.
	Store string
	// copies, if set, is the folder of the host that receives the writes. Otherwise they end with the view.
	Copies string
	// Hidden lists the host's files that the view lacks.
	Hidden []string
	// Image adds files of the host at other paths. Writes to them are private.
	Image []Placement
	// Shared adds files of the host that are written in place.
	Shared []Placement
}

// A Placement shows a file or folder of the host at a path of a view.
type Placement struct{ Path, Source string }

// endOfView follows a view among the arguments of a process.
const endOfView = "--"

// args returns the arguments from which parseView restores the view. JSON would not do, because an operator's binary
// parses them before its packages are initialized.
func (v *FileView) args() []string {
	args := []string{"store=" + v.Store, "copies=" + v.Copies}
	for _, name := range v.Hidden {
		args = append(args, "hidden="+name)
	}
	for _, p := range v.Image {
		args = append(args, "source="+p.Source, "image="+p.Path)
	}
	for _, p := range v.Shared {
		args = append(args, "source="+p.Source, "shared="+p.Path)
	}
	return append(args, endOfView)
}

func parseView(args []string) (v FileView, rest []string) {
	source := ""
	for ; args[0] != endOfView; args = args[1:] {
		switch key, value, _ := strings.Cut(args[0], "="); key {
		case "store":
			v.Store = value
		case "copies":
			v.Copies = value
		case "hidden":
			v.Hidden = append(v.Hidden, value)
		case "source":
			source = value
		case "image":
			v.Image = append(v.Image, Placement{value, source})
		case "shared":
			v.Shared = append(v.Shared, Placement{value, source})
		}
	}
	return v, args[1:]
}

// An UnavailableError says why the system cannot isolate a program.
type UnavailableError string

func (e UnavailableError) Error() string { return string(e) }

// IsolateCommand makes a command run with a network, process IDs and private copies of the host's files, all of which the
// programs that it starts share. The command's binary must link this package. The hidden files are missing, and only the shared folders
// are written in place.
// The caller must call release when the process has ended. If the system cannot isolate the command, the error says why,
// and the command stays as it was.
func IsolateCommand(cmd *exec.Cmd, hidden []string, shared ...string) (release func(), _ error) {
	s, err := SystemIsolator()
	if err != nil {
		return nil, err
	}
	v := FileView{Hidden: hidden}
	for _, folder := range shared {
		folder, err := filepath.Abs(folder)
		if err == nil {
			folder, err = filepath.EvalSymlinks(folder)
		}
		if err != nil {
			return nil, err
		}
		v.Shared = append(v.Shared, Placement{folder, folder})
	}
	if v.Store, err = os.MkdirTemp("", "vmreplay-view"); err != nil {
		return nil, err
	}
	release = func() { hostfile.RemoveFolder(v.Store) }
	if err := s.wrap(cmd, &v); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// CheckIsolation returns why this system cannot isolate the programs that an operator starts, or nil.
func CheckIsolation() error { return checkIsolation() }

var checkIsolation = sync.OnceValue(func() error {
	s, err := SystemIsolator()
	if err != nil {
		return err
	}
	return s.checkForPods()
})
