package pod

import (
	"path/filepath"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// maxLinks is the number of symbolic links that Linux follows in one path.
const maxLinks = 40

// A resolvedPath is an absolute container path whose symbolic links have been followed.
type resolvedPath struct {
	name string
	// hasOwnLink reports that the program has made one of those links.
	hasOwnLink bool
}

// followLinks resolves the symbolic links that the program has made, whose targets are container
// paths. The kernel would resolve them on the host, and a write would then change the host's file.
// With followsHostLinks, it resolves the host's links too. The result is false for a loop.
func (m *mounts) followLinks(name string, last bool) (resolvedPath, bool) {
	var resolved resolvedPath
	buffer := make([]byte, 4096)
	for links, end := 0, 1; end <= len(name); end++ {
		isWithinElement := end < len(name) && name[end] != '/'
		keepsLastElement := end == len(name) && !last
		if isWithinElement || keepsLastElement {
			continue
		}
		to, isOwn := m.readLink(name[:end], buffer)
		if to == "" {
			continue
		}
		links++
		if links > maxLinks {
			return resolvedPath{name: name}, false
		}
		resolved.hasOwnLink = resolved.hasOwnLink || isOwn
		if !filepath.IsAbs(to) {
			to = filepath.Join(filepath.Dir(name[:end]), to)
		}
		name = filepath.Join(to, name[end:])
		end = 0
	}
	resolved.name = name
	return resolved, true
}

// readLink returns the target of a link that followLinks resolves, or "".
func (m *mounts) readLink(name string, buffer []byte) (target string, isOwn bool) {
	own, isCopy := m.ownPath(name)
	if n, err := syscall.Readlink(own, buffer); err == nil {
		return string(buffer[:n]), true
	}
	namesDescriptors := hostfile.IsBelow(name, "/dev") || hostfile.IsBelow(name, "/proc") // as /dev/stdout does, whose target is no path
	if !m.followsHostLinks || !isCopy || namesDescriptors {
		return "", false
	}
	n, err := syscall.Readlink(name, buffer)
	if err != nil {
		return "", false
	}
	// The program may have replaced the link with a file. A private folder only stems from an attempt to create one there.
	if hostfile.Exists(own) && !hostfile.IsFolder(own) {
		return "", false
	}
	if m.isRemoved(name) {
		return "", false
	}
	return string(buffer[:n]), false
}
