package pod

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

// A file that the program removes or renames must stay away, although the host or the image still has it. The program's
// own removals are in a list. Those of the programs that it starts are marks that overlayfs leaves among the copies.

// removals holds what hides the files of the host and of the image.
type removals struct {
	mu sync.Mutex
	// names holds the container paths at and below which only the private copies count.
	names []string
	// hasMarks reports that an isolated program has been started.
	hasMarks bool
}

func (r *removals) add(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !hostfile.IsBelowAny(name, r.names) {
		r.names = append(r.names, name)
	}
}

func (r *removals) expectMarks() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasMarks = true
}

func (r *removals) state() (names []string, hasMarks bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clip(r.names), r.hasMarks
}

// isRemoved reports whether the host's and the image's files at a container path have been removed.
func (m *mounts) isRemoved(name string) bool {
	names, hasMarks := m.removed.state()
	if hostfile.IsBelowAny(name, names) {
		return true
	}
	s, unavailable := view.SystemIsolator()
	if !hasMarks || unavailable != nil {
		return false
	}
	for ; name != "/"; name = filepath.Dir(name) {
		own := filepath.Join(m.copies(), name)
		isNoFolder := hostfile.Exists(own) && !hostfile.IsFolder(own)
		if isNoFolder || s.IsOpaque(own) {
			return true
		}
	}
	return false
}

// isWhiteout reports whether a file is the mark with which overlayfs records a removal.
func isWhiteout(info *syscall.Stat_t) bool {
	return info.Mode&syscall.S_IFMT == syscall.S_IFCHR && info.Rdev == 0
}

// isGone reports whether a container path has been removed, and has not been created again.
func (m *mounts) isGone(name string) bool {
	own, isCopy := m.ownPath(name)
	var info syscall.Stat_t
	if syscall.Lstat(own, &info) == nil {
		return isWhiteout(&info)
	}
	return isCopy && m.isRemoved(name)
}

// detach prepares a file of the host or the image for a function of package os. It returns the host path on which that
// function has the right effect, or "" if the function takes nothing away.
func (m *mounts) detach(function, name string) string {
	own := filepath.Join(m.copies(), name)
	var err error
	switch function {
	case hostfile.ByRename:
		err = m.copyTree(name)
	case hostfile.ByRemove, hostfile.ByRemoveAll:
		if function == hostfile.ByRemove && m.isFolderWithEntries(name) {
			return m.private // which is not empty either
		}
		hostfile.RemoveTree(own) // the content does not matter
		if err = hostfile.MakeFolder(filepath.Dir(own)); err == nil {
			err = hostfile.Write(own, "")
		}
	default:
		return ""
	}
	if err != nil {
		return m.unwritable(name)
	}
	m.removed.add(name)
	return own
}

func (m *mounts) isFolderWithEntries(name string) bool {
	_, err := syscall.Readlink(m.locate(useReadEntry, name), make([]byte, 1))
	return err != nil && len(hostfile.NamesIn(m.listing(name))) > 0
}

// copyTree makes the private copies hold a file, or a folder with all its entries.
func (m *mounts) copyTree(name string) error {
	own := filepath.Join(m.copies(), name)
	there := m.locate(useReadEntry, name)
	target := make([]byte, 4096)
	if n, err := syscall.Readlink(there, target); err == nil {
		if there == own {
			return nil
		}
		if err := hostfile.MakeFolder(filepath.Dir(own)); err != nil {
			return err
		}
		return syscall.Symlink(string(target[:n]), own)
	}
	if there != own {
		if err := copyForWrite(there, own); err != nil {
			return err
		}
	}
	if !hostfile.IsFolder(own) {
		return nil
	}
	for _, layer := range m.layers(name) {
		for _, entry := range hostfile.NamesIn(layer) {
			entry = filepath.Join(name, entry)
			if m.isGone(entry) {
				m.removed.add(entry)
				_ = os.Remove(filepath.Join(m.copies(), entry)) // a whiteout would mean nothing at the folder's new path
			} else if err := m.copyTree(entry); err != nil {
				return err
			}
		}
	}
	return nil
}
