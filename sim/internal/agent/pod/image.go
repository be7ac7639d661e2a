package pod

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// The uses of a file, as the patched package os numbers them. The uses of an entry do not follow a
// symbolic link at the end of the path.
const (
	useRead       = iota // open for reading, or stat
	useReadEntry         // lstat or readlink
	useOpenWrite         // open for writing
	useWrite             // change the size, mode, owner or times
	useWriteEntry        // create, remove, rename or link
)

// path maps a container path to a host path. Mounted files come first, then the repository files in
// the image, then the host's own files. Writes outside the mounts are copy-on-write: they go to a
// private directory, from which later reads are served, so the repository and the host never
// change.
func (m *mounts) path(use int, name string) string {
	if name == "" {
		return ""
	}
	asked := m.absolute(name)
	target, ok := m.followLinks(asked, use != useReadEntry && use != useWriteEntry)
	if !ok {
		return filepath.Join(os.DevNull, target.name) // nothing can be below a device, so the call fails
	}
	there := m.hostPathOf(use, target.name)
	if there == target.name && !target.hasOwnLink { // the kernel finds the same file, which keeps the name that the program knows
		return asked
	}
	return there
}

// hostPathOf is path for an absolute container path without links.
func (m *mounts) hostPathOf(use int, name string) string {
	there := m.locate(use, name)
	switch {
	case use >= useOpenWrite || resolveUnder(m.hostPaths, name) != "":
	case use == useReadEntry && there == m.image[name]:
		return m.standIn(name, there) // the image may give the file another name, and has no link here
	case use == useReadEntry && hostfile.IsFolder(there):
	case m.entries[name] != nil, m.isMerged(name, there):
		return m.listing(name)
	}
	return there
}

// isMerged reports whether a folder may have entries beside those at the host path there.
func (m *mounts) isMerged(name, there string) bool {
	isCopy := there != name && hostfile.IsBelow(there, m.copies())
	if !isCopy && resolveUnder(m.image, name) == "" {
		return false
	}
	return hostfile.IsFolder(there)
}

// locate returns the host path of an absolute container path without links. For a folder whose
// entries come from several places, the result is only the first of them.
func (m *mounts) locate(use int, name string) string {
	own, isCopy := m.ownPath(name)
	var info syscall.Stat_t
	hasOwn := syscall.Lstat(own, &info) == nil
	if !isCopy {
		switch {
		case hasOwn || use >= useOpenWrite:
			return own
		case hostfile.Exists(name):
			return absent(name)
		}
		return name // the path of a mount differs between runs, and must not appear in the error
	}
	if hasOwn && isWhiteout(&info) {
		if use < useOpenWrite {
			return absent(name)
		}
		m.removed.add(name)
		_ = syscall.Unlink(own) // on failure, the write fails
		return own
	}
	if hasOwn && use != useWriteEntry {
		return own
	}
	there := m.original(name)
	switch {
	case use < useOpenWrite, use == useOpenWrite && isHarmlessDevice(name):
		return there
	case !hasOwn && there == name && m.isWrittenInPlace(name):
		return name
	case use == useWriteEntry && m.entries[name] == nil && m.hasOriginal(name):
		if detached := m.detach(hostfile.CallingFunction(), name); detached != "" {
			return detached
		}
	}
	var err error
	switch {
	case hasOwn:
	case m.entries[name] != nil:
		err = os.MkdirAll(own, 0o755)
	default:
		err = copyForWrite(there, own)
	}
	if err != nil {
		return m.unwritable(name)
	}
	return own
}

// original returns the host path that a container path outside the mounts has until the program writes it.
func (m *mounts) original(name string) string {
	if m.isRemoved(name) {
		return absent(name)
	}
	if copied := m.inImage(name); len(copied) > 0 {
		return copied[0]
	}
	if m.isHidden(name) {
		return absent(name)
	}
	return name
}

// hasOriginal reports whether the host or the image has a file at a container path, even if a copy or a removal hides it.
func (m *mounts) hasOriginal(name string) bool {
	return hostfile.Exists(name) || m.inImage(name) != nil
}

// isWrittenInPlace reports whether a write changes the host's file, so that a program on the host finds the change.
func (m *mounts) isWrittenInPlace(name string) bool {
	if !m.sharesHost || hostfile.IsBelow(name, podHome) || m.describes(name) {
		return false
	}
	return syscall.Access(name, hostfile.MayWrite) == nil || syscall.Access(filepath.Dir(name), hostfile.MayWrite) == nil
}

// unwritable returns a host path in a missing directory, so that a write fails.
func (m *mounts) unwritable(name string) string { return filepath.Join(m.copies(), "none", name) }

// inImage returns the repository files that the image copies to a container path. There are several
// if one folder is copied into another; the innermost copy comes first.
func (m *mounts) inImage(name string) (all []string) {
	for folder := name; folder != "/"; folder = filepath.Dir(folder) {
		if there, ok := m.image[folder]; ok && hostfile.Exists(there+name[len(folder):]) {
			all = append(all, there+name[len(folder):])
		}
	}
	return all
}

func (m *mounts) isHidden(name string) bool { return hostfile.IsBelowAny(name, m.hidden) }

// absent returns a host path at which there is no file. It is the same in every run, because programs
// copy errors into objects.
func absent(name string) string { return filepath.Join("/nonexistent", name) }

// copies returns the directory of the files that the program has written outside its mounts.
func (m *mounts) copies() string { return filepath.Join(m.private, "image") }

// ownPath returns the host path to which the program's writes of a file go. A file in a mount or in
// the run's private directory is written in place. For any other file, such as /etc/hosts, isCopy is
// true: the path is that of a copy, which does not exist until the program first writes the file.
func (m *mounts) ownPath(name string) (own string, isCopy bool) {
	if there := resolveUnder(m.hostPaths, name); there != "" {
		return there, false
	}
	if there := m.inPrivate(name); there != "" {
		return there, false
	}
	return filepath.Join(m.copies(), name), true
}

// isHarmlessDevice reports whether a write to the file changes nothing on the host.
func isHarmlessDevice(name string) bool {
	switch name {
	case "/dev/null", "/dev/zero", "/dev/full", "/dev/stdout", "/dev/stderr", "/dev/fd/1", "/dev/fd/2", "/proc/self/fd/1", "/proc/self/fd/2":
		return true
	}
	return false
}

// absolute makes a container path absolute. A relative path is resolved against the container's
// working directory. The process's directory serves instead if only that one has the file, or if the
// pod has nothing in its working directory.
func (m *mounts) absolute(name string) string {
	inContainer, inProcess := m.meanings(name)
	switch {
	case inContainer == inProcess:
	case inContainer != "/" && m.describes(inContainer):
	case !m.fillsWorkingDir || inContainer != "/" && hostfile.Exists(inProcess):
		return inProcess
	}
	return inContainer
}

// containerPath returns the absolute path that a name has in the container, whether or not a file is there.
func (m *mounts) containerPath(name string) string {
	inContainer, _ := m.meanings(name)
	return inContainer
}

// meanings resolves a path against the container's working directory and against the process's. A
// missing file below the process's directory counts as relative, because filepath.Abs makes such
// paths. The results are equal once the program has changed its directory.
func (m *mounts) meanings(name string) (inContainer, inProcess string) {
	at, _ := syscall.Getwd() // on failure the path resolves against /, where it will not be found
	relative, isRelative := name, !filepath.IsAbs(name)
	if isRelative {
		name = filepath.Join("/", strings.TrimPrefix(at, m.copies()), name)
	}
	if name = filepath.Clean(name); hostfile.IsBelow(name, m.listings()) {
		name = filepath.Join("/", name[len(m.listings()):])
	}
	if !isRelative && at != "" {
		relative, isRelative = strings.CutPrefix(name, at+"/")
		isRelative = isRelative && !hostfile.Exists(name) && m.inPrivate(name) == "" && !m.describes(name)
	}
	if !isRelative || m.startDir != "" && at != m.startDir {
		return name, name
	}
	return filepath.Join("/", m.workingDir, relative), name
}

// describes reports whether a container path is in a mount or in the image, or leads to one.
func (m *mounts) describes(name string) bool {
	return m.entries[name] != nil || resolveUnder(m.hostPaths, name)+resolveUnder(m.image, name) != ""
}

// resolveUnder maps name to a host path if it is a key of places or lies below one. Otherwise it
// returns "".
func resolveUnder(places map[string]string, name string) string {
	for folder := name; folder != "/"; folder = filepath.Dir(folder) {
		if there, ok := places[folder]; ok {
			return there + name[len(folder):]
		}
	}
	return ""
}

// copyForWrite copies a host file to its private path, or creates the private directory, so that
// the program can modify it.
func copyForWrite(name, own string) error {
	if err := os.MkdirAll(filepath.Dir(own), 0o755); err != nil {
		return err
	}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return os.Mkdir(own, 0o755)
	case !info.Mode().IsRegular():
		return nil
	case hostfile.IsBelow(name, "/proc") || hostfile.IsBelow(name, "/sys"): // reading one of the kernel's files may block, or never end
		return os.WriteFile(own, nil, 0o600)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return os.WriteFile(own, text, info.Mode())
}

// recordedPath is path for the program's own calls. It records the files that the program reads.
func (m *mounts) recordedPath(use int, name string) string {
	there := m.path(use, name)
	if use < useOpenWrite && name != "" && m.inPrivate(name) == "" {
		tracing.RecordRead(protocol.Read{Source: protocol.ReadFile, Name: m.containerPath(name), Found: hostfile.Exists(there)})
	}
	return there
}
