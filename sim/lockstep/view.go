package lockstep

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
)

// A fileView describes the files of an isolated process and of its descendants. They find the host's files at the usual
// paths, but the kernel redirects each write to a private copy. The host's sockets and devices are out of reach.
type fileView struct {
	// store is a folder of the host in which the view is assembled.
	store string
	// copies, if set, is the folder of the host that receives the writes. Otherwise they end with the view.
	copies string
	// hidden lists the host's files that the view lacks.
	hidden []string
	// image adds files of the host at other paths. Writes to them are private.
	image []placement
	// shared adds files of the host that are written in place.
	shared []placement
}

// A placement shows a file or folder of the host at a path of a view.
type placement struct{ path, source string }

// endOfView follows a view among the arguments of a process.
const endOfView = "--"

// args returns the arguments from which parseView restores the view. JSON would not do, because an operator's binary
// parses them before its packages are initialized.
func (v *fileView) args() []string {
	args := []string{"store=" + v.store, "copies=" + v.copies}
	for _, name := range v.hidden {
		args = append(args, "hidden="+name)
	}
	for _, p := range v.image {
		args = append(args, "source="+p.source, "image="+p.path)
	}
	for _, p := range v.shared {
		args = append(args, "source="+p.source, "shared="+p.path)
	}
	return append(args, endOfView)
}

func parseView(args []string) (v fileView, rest []string) {
	source := ""
	for ; args[0] != endOfView; args = args[1:] {
		switch key, value, _ := strings.Cut(args[0], "="); key {
		case "store":
			v.store = value
		case "copies":
			v.copies = value
		case "hidden":
			v.hidden = append(v.hidden, value)
		case "source":
			source = value
		case "image":
			v.image = append(v.image, placement{value, source})
		case "shared":
			v.shared = append(v.shared, placement{value, source})
		}
	}
	return v, args[1:]
}

// An unavailableError says why the system cannot isolate a program.
type unavailableError string

func (e unavailableError) Error() string { return string(e) }

// systemIsolator returns an unavailableError on any system but Linux.
func systemIsolator() (isolator, error) {
	if s, ok := any(namespaces{}).(isolator); ok {
		return s, nil
	}
	return nil, unavailableError(runtime.GOOS + " has no namespaces")
}

// IsolateCommand makes a command run with a network, process IDs and private copies of the host's files, all of which the
// programs that it starts share. The command's binary must link this package. Only the shared folders are written in place.
// The caller must call release when the process has ended. If the system cannot isolate the command, the error says why,
// and the command stays as it was.
//
// Only vmreplay itself is meant to use this name.
func IsolateCommand(cmd *exec.Cmd, shared ...string) (release func(), _ error) {
	s, err := systemIsolator()
	if err != nil {
		return nil, err
	}
	var v fileView
	for _, folder := range shared {
		folder, err := filepath.Abs(folder)
		if err == nil {
			folder, err = filepath.EvalSymlinks(folder)
		}
		if err != nil {
			return nil, err
		}
		v.shared = append(v.shared, placement{folder, folder})
	}
	if v.store, err = os.MkdirTemp("", "vmreplay-view"); err != nil {
		return nil, err
	}
	release = func() { removeFolder(v.store) }
	if err := s.wrap(cmd, &v); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// CheckIsolation returns why this system cannot isolate the programs that an operator starts, or nil.
//
// Only vmreplay itself is meant to use this name.
func CheckIsolation() error { return checkIsolation() }

var checkIsolation = sync.OnceValue(func() error {
	s, err := systemIsolator()
	if err != nil {
		return err
	}
	return s.checkForPods()
})

// removeFolder is like os.RemoveAll, but also removes folders without write permission, such as those of Go's module cache.
// A leftover temporary folder changes no result.
func removeFolder(folder string) {
	if os.RemoveAll(folder) != nil {
		makeRemovable(folder)
		_ = os.RemoveAll(folder)
	}
}

func makeRemovable(folder string) {
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700) // on failure, the folder stays
		}
		return nil
	})
}
