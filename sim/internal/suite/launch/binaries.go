package launch

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"golang.org/x/mod/module"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// binariesFolder returns a folder of vmreplay's cache for go test -o, or "" if the binaries cannot be kept. The go command
// links a binary there again only if its build ID has changed, and that ID covers every file, flag and tool of the build.
//
// Commands share the folder whatever their packages, so that a replay after a search of ./... links nothing. A command that
// runs beside another one gets a folder for its own packages.
func binariesFolder(g goargs.GoTestArgs, packages []string) (dir string, release func()) {
	if haveEqualNames(packages) {
		return "", nil
	}
	here, _ := os.Getwd() // without it, checkouts merely share a folder
	build := fmt.Sprint(here, g.Only(goargs.LoadFlags...), g.MeasuresCoverage(), g.HasAny("race"))
	dir, release = lockBinaries(build)
	if dir != "" {
		return dir, release
	}
	return lockBinaries(fmt.Sprint(build, packages))
}

// lockBinaries returns the folder of binaries with a name, or "" if another command has it.
func lockBinaries(name string) (dir string, release func()) {
	root, err := diskcache.Root()
	if err != nil {
		return "", nil
	}
	key := sha256.Sum256([]byte(name))
	dir = filepath.Join(root, diskcache.Builds, diskcache.Programs, fmt.Sprintf("test-%x", key[:12]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", nil
	}
	held, err := diskcache.Hold(dir)
	if err != nil {
		return "", nil
	}
	// Another command must not replace a binary that this one is about to start.
	lock, err := filelock.Open(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o666, filelock.TryExclusive)
	release = func() {
		_ = diskcache.Enforce() // the next command tries again
		lock.Close()
		held.Close()
	}
	if err != nil {
		release()
		return "", nil
	}
	return dir, release
}

// haveEqualNames reports whether the test binaries of two packages have the same name.
func haveEqualNames(packages []string) bool {
	var names []string
	for _, p := range packages {
		withoutVersion, _, _ := module.SplitPathVersion(p)
		names = append(names, path.Base(withoutVersion))
	}
	slices.Sort(names)
	return len(slices.Compact(names)) < len(packages)
}
