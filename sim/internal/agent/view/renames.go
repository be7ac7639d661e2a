package view

import (
	"os"
	"path/filepath"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

//go:linkname fileUseHook os.vmreplayMounted
var fileUseHook func(name string, writes bool) string

// IsInView reports whether IsolateCommand has started this process.
func IsInView() bool { return os.Getpid() == 1 }

// prepareRename implements fileUseHook in a view. In a user namespace, overlayfs refuses to rename a folder of the host, and
// expects the caller to move the entries, as mv does. os.Rename does not, so this function replaces the folder with a copy.
func prepareRename(name string, writes bool) string {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	folder := filepath.Clean(name)
	var info syscall.Stat_t
	if !writes || syscall.Lstat(folder, &info) != nil || info.Mode&syscall.S_IFMT != syscall.S_IFDIR || hostfile.CallingFunction() != hostfile.ByRename {
		return name
	}
	aside := filepath.Join(filepath.Dir(folder), ".vmreplay-renamed")
	if moveTree(folder, aside) == nil {
		_ = syscall.Rename(aside, folder) // on failure, os.Rename fails too
	}
	return name
}

func moveTree(from, to string) error {
	var info syscall.Stat_t
	if err := syscall.Rename(from, to); err != syscall.EXDEV || syscall.Lstat(from, &info) != nil {
		return err
	}
	if err := syscall.Mkdir(to, uint32(os.FileMode(info.Mode).Perm())); err != nil {
		return err
	}
	for _, name := range hostfile.NamesIn(from) {
		if err := moveTree(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return syscall.Rmdir(from)
}

// AllowRenames lets os.Rename move a folder of the host in a view.
func AllowRenames() { fileUseHook = prepareRename }
