package launch

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/mod/module"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// binariesFolder returns a folder of vmreplay's cache for go test -o, or "" if the binaries cannot be kept. The go command
// links a binary there again only if its build ID has changed, and that ID covers every file, flag and tool of the build.
func binariesFolder(g goargs.GoTestArgs, packages []string) (dir string, release func()) {
	root, err := diskcache.Root()
	if err != nil || haveEqualNames(packages) {
		return "", nil
	}
	here, _ := os.Getwd() // without it, checkouts merely share a folder
	key := sha256.Sum256(fmt.Append(nil, here, packages, g.Only(goargs.LoadFlags...), g.MeasuresCoverage(), g.HasAny("race")))
	dir = filepath.Join(root, diskcache.Builds, diskcache.Programs, fmt.Sprintf("test-%x", key[:12]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", nil
	}
	held, err := diskcache.Hold(dir)
	if err != nil {
		return "", nil
	}
	// Another command must not replace a binary that this one is about to start.
	lock, err := os.Create(filepath.Join(dir, "lock"))
	release = func() {
		_ = diskcache.Enforce() // the next command tries again
		lock.Close()
		held.Close()
	}
	if err != nil || syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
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
