package listeners

import "golang.org/x/sys/unix"

// isMountPoint reports whether a file is mounted at a path. Linux tells that since 5.8.
func isMountPoint(path string) bool {
	var info unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, 0, &info)
	return err == nil && info.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
