package hostfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// IsFolder reports whether the host has a folder, or a link to one.
func IsFolder(hostPath string) bool {
	var info syscall.Stat_t
	return syscall.Stat(hostPath, &info) == nil && info.Mode&syscall.S_IFMT == syscall.S_IFDIR
}

// NamesIn returns the names in a directory of the host, as far as it can be read.
func NamesIn(hostPath string) (names []string) {
	fd, err := syscall.Open(hostPath, syscall.O_RDONLY|syscall.O_DIRECTORY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(fd)
	for buffer := make([]byte, 8192); ; {
		n, _ := syscall.ReadDirent(fd, buffer)
		if n <= 0 {
			return names
		}
		_, _, names = syscall.ParseDirent(buffer[:n], -1, names)
	}
}

// MakeFolders creates a directory of the host and its parents. A failure shows when the directory is used.
func MakeFolders(hostPath string) {
	if syscall.Mkdir(hostPath, 0o755) == syscall.ENOENT {
		MakeFolders(filepath.Dir(hostPath))
		_ = syscall.Mkdir(hostPath, 0o755)
	}
}

// RemoveTree removes a stand-in with all that it holds. A missing one is no failure.
func RemoveTree(hostPath string) {
	if syscall.Unlink(hostPath) == nil {
		return
	}
	for _, name := range NamesIn(hostPath) {
		RemoveTree(filepath.Join(hostPath, name))
	}
	_ = syscall.Rmdir(hostPath)
}

// RemoveFolder is like os.RemoveAll, but also removes folders without write permission, such as those of Go's module cache.
// A leftover temporary folder changes no result.
func RemoveFolder(folder string) {
	if os.RemoveAll(folder) != nil {
		MakeRemovable(folder)
		_ = os.RemoveAll(folder)
	}
}

// MakeRemovable gives the owner all permissions for a folder and for those within it.
func MakeRemovable(folder string) {
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700) // on failure, the folder stays
		}
		return nil
	})
}
