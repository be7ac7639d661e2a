package resultcache

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// hiddenVariables reach a run without appearing in its log. Go's runtime reads the first ones before the log begins, and the
// host chooses the version of Kubernetes by the others.
var hiddenVariables = strings.Fields(`GODEBUG GOGC GOMAXPROCS GOMEMLIMIT GORACE GOTRACEBACK TZ ZONEINFO
	KUBEBUILDER_ASSETS ENVTEST_K8S_VERSION TEST_ASSET_KUBE_APISERVER`)

// replacedVariables have other values in the suite than the user has given them.
var replacedVariables = []string{"KUBECONFIG", "PWD"}

// sessionPrefix begins the variables that vmreplay sets for each command.
const sessionPrefix = "VMREPLAY_TEST_"

// systemFolders change all the time, and hold no ordinary files apart from those in sharedMemory.
var systemFolders = []string{"/dev", "/proc", "/sys"}

// sharedMemory is a file system in memory, in which some CI runners keep their checkouts.
const sharedMemory = "/dev/shm"

// maxFilesOfRoot bounds the time that the check of an os.Root takes.
const maxFilesOfRoot = 5000

// RunInputs are the variables and files that a run has read.
type RunInputs struct {
	began     time.Time
	variables []string
	files     map[fileUse]bool
	// timed holds the folders in which the times of all files count.
	timed []string
	// Temp may be set before the inputs are saved.
	Temp TempListing
}

// ReadInputs reads the file wire.BinarySettings.InputLog of a run that has begun at a certain time. It leaves out own,
// the files and folders that the command has made for the run. module is the folder of the suite's module, whose files count
// wherever it is. ReadInputs fails if the result must not be cached.
func ReadInputs(log string, began time.Time, module string, own []string) (*RunInputs, error) {
	text, err := os.ReadFile(log)
	if err != nil {
		return nil, err
	}
	in := &RunInputs{began: began, variables: slices.Clone(hiddenVariables), files: map[fileUse]bool{}}
	ignored := withRealPaths(own...)
	ordinary := withRealPaths(sharedMemory, module)
	var named []string
	for entry := range strings.SplitSeq(string(text), wire.InputEnd) {
		if entry == "" {
			continue
		}
		name := entry[1:]
		switch kind := wire.InputKind(entry[0]); kind {
		case wire.OwnFolder:
			ignored = append(ignored, withRealPaths(name)...)
		case wire.ReadsTimes: // as for go test, only those in the module count, and not that of /tmp
			in.timed = withRealPaths(module)
		case wire.ReadsVariable:
			in.addVariable(name)
		case wire.OpensFile, wire.StatsFile, wire.NamesFile, wire.OpensRoot:
			isOfSystem := isInAny(name, systemFolders) && !isInAny(name, ordinary)
			switch {
			case isOfSystem || isInAny(name, ignored):
			case kind == wire.NamesFile:
				named = append(named, name)
			case kind == wire.OpensRoot:
				if err := in.addTree(name); err != nil {
					return nil, err
				}
			default:
				in.files[fileUse{Path: name, IsOpened: kind == wire.OpensFile}] = true
			}
		default:
			return nil, fmt.Errorf("the run may not repeat, because %s", name)
		}
	}
	for _, name := range named {
		if !in.files[fileUse{Path: name, IsOpened: true}] { // the time of an opened file must not count
			in.files[fileUse{Path: name}] = true
		}
	}
	slices.Sort(in.variables)
	in.variables = slices.Compact(in.variables)
	return in, nil
}

func (in *RunInputs) addVariable(name string) {
	isReplaced := slices.Contains(replacedVariables, name) || strings.HasPrefix(name, sessionPrefix)
	fitsLog := name != "" && !strings.Contains(name, "\n") // go test leaves out other names too
	if fitsLog && !isReplaced {
		in.variables = append(in.variables, name)
	}
}

// AddFile enters a file that vmreplay reads for the suite, or a folder with its files. The path need not exist.
func (in *RunInputs) AddFile(path string) {
	in.files[fileUse{Path: path, IsOpened: true}] = true
	entries, _ := os.ReadDir(path) // the state of the path covers the error
	for _, e := range entries {
		in.files[fileUse{Path: filepath.Join(path, e.Name()), IsOpened: true}] = true
	}
}

// addTree enters the folder of an os.Root with all that is below it. A Root follows no link out of its folder.
func (in *RunInputs) addTree(root string) error {
	in.files[fileUse{Path: root, IsOpened: true}] = true
	count := 0
	for folders := []string{root}; len(folders) > 0; folders = folders[1:] {
		entries, _ := os.ReadDir(folders[0]) // the state of the folder covers the error
		count += len(entries)
		if count > maxFilesOfRoot {
			return fmt.Errorf("the os.Root %s has more than %d files", root, maxFilesOfRoot)
		}
		for _, e := range entries {
			path := folders[0] + "/" + e.Name() // without Clean, because ".." may follow a link
			in.files[fileUse{Path: path, IsOpened: true}] = true
			if e.IsDir() {
				folders = append(folders, path)
			}
		}
	}
	return nil
}

// states returns the states of the files, unless the run may have seen other ones.
func (in *RunInputs) states() (all []fileState, _ error) {
	var reader stateReader
	for use := range maps.Keys(in.files) {
		if !utf8.ValidString(use.Path) {
			return nil, fmt.Errorf("JSON cannot hold the path %q", use.Path)
		}
		use.IsTimed = isInAny(use.Path, in.timed)
		state, err := reader.read(use)
		if err != nil {
			return nil, err
		}
		if in.hasChanged(use) { // after the read, so that no edit falls between the two
			return nil, fmt.Errorf("%s has changed during the run", use.Path)
		}
		all = append(all, fileState{fileUse: use, State: state})
	}
	return all, nil
}

// hasChanged reports whether the suite or the user may have changed the state of a file since the run began.
func (in *RunInputs) hasChanged(use fileUse) bool {
	var info unix.Stat_t
	err := unix.Stat(use.Path, &info)
	switch {
	case in.isRedirected(use.Path):
		return true
	case err != nil:
		return !in.Temp.lacks(use.Path) && in.hasParentChanged(use.Path) // the file may have been removed
	case info.Mode&unix.S_IFMT == unix.S_IFDIR && !use.IsOpened && !use.IsTimed: // only its existence counts, and creating a folder changes the parent too
		return in.isTouched(&info) && in.hasParentChanged(use.Path)
	}
	return in.isTouched(&info)
}

// isRedirected reports whether a link on a path is new, or a folder on it has been moved there. Neither changes a time of the
// file itself. A move changes only the folder's change time, whereas a new entry changes its modification time too.
func (in *RunInputs) isRedirected(path string) bool {
	for path = filepath.Clean(path); path != filepath.Dir(path); path = filepath.Dir(path) {
		var info unix.Stat_t
		if err := unix.Lstat(path, &info); err != nil || !in.isRecent(info.Ctim) {
			continue
		}
		if info.Mode&unix.S_IFMT == unix.S_IFLNK || !in.isRecent(info.Mtim) {
			return true
		}
	}
	return false
}

// hasParentChanged reports whether the nearest folder above a path that exists has gained or lost an entry.
func (in *RunInputs) hasParentChanged(path string) bool {
	parent := filepath.Dir(filepath.Clean(path))
	var info unix.Stat_t
	err := unix.Stat(parent, &info)
	if errors.Is(err, fs.ErrNotExist) {
		return in.hasParentChanged(parent)
	}
	return err == nil && in.isTouched(&info)
}

// isTouched also looks at the change time, because mv, cp -p and tar give a file an old modification time.
func (in *RunInputs) isTouched(info *unix.Stat_t) bool {
	return in.isRecent(info.Mtim) || in.isRecent(info.Ctim)
}

func (in *RunInputs) isRecent(stamp unix.Timespec) bool {
	at := time.Unix(stamp.Unix())
	resolution := 10 * time.Millisecond // the kernel's clock for files advances in ticks
	if at.Nanosecond() == 0 {
		resolution = 2 * time.Second // the coarsest of any file system
	}
	return at.Add(resolution).After(in.began)
}

// withRealPaths adds the paths that the working directory has in some folders. Those differ behind a link, as on macOS.
func withRealPaths(folders ...string) (all []string) {
	for _, folder := range folders {
		all = append(all, filepath.Clean(folder), userfile.RealPath(folder))
	}
	return all
}

func isInAny(path string, folders []string) bool {
	path = filepath.Clean(path) + "/"
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(path, folder+"/") })
}
