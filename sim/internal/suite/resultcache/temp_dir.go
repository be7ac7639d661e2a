package resultcache

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A TempListing holds the names in the user's temporary folder before a run. That folder changes all the time, so its times
// cannot tell whether a file that is missing after the run was missing before it too.
type TempListing struct {
	// paths holds the folder's path with and without its links. It is nil if the folder could not be read.
	paths []string
	names []string
}

// ListTempDir must be called before the run.
func ListTempDir(dir string) TempListing {
	folder, err := os.Open(dir)
	if err != nil {
		return TempListing{}
	}
	defer folder.Close()
	names, err := folder.Readdirnames(0)
	if err != nil {
		return TempListing{}
	}
	slices.Sort(names)
	return TempListing{paths: withRealPaths(userfile.Absolute(dir)), names: names}
}

// lacks reports whether a path lies in an entry that the folder neither had before the run, nor has now. If a test has found a
// file there, that file was its own.
func (l TempListing) lacks(path string) bool {
	for _, folder := range l.paths {
		below, isBelow := strings.CutPrefix(filepath.Clean(path), folder+"/")
		if !isBelow {
			continue
		}
		name, _, _ := strings.Cut(below, "/")
		_, wasThere := slices.BinarySearch(l.names, name)
		_, err := os.Lstat(filepath.Join(folder, name))
		return !wasThere && err != nil
	}
	return false
}
