package bundle

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"sync"

	"golang.org/x/mod/semver"

	"github.com/vmreplay/vmreplay/sim/internal/util/buildid"
)

// Platform is that of this process.
const Platform = runtime.GOOS + "/" + runtime.GOARCH

// Version identifies this vmreplay: by its version if it was built from a commit, and otherwise by a hash
// of the executable or of its build ID.
func Version() (string, error) { return version() }

var version = sync.OnceValues(func() (string, error) {
	if info, ok := debug.ReadBuildInfo(); ok && semver.IsValid(info.Main.Version) && semver.Build(info.Main.Version) == "" {
		return info.Main.Version, nil
	}
	path, err := os.Executable()
	if err != nil {
		return "", err
	}
	sum, err := buildid.Hash(path)
	return "build " + sum, err
})

// IsLater reports whether other is known to be a later version than own. A build without a version has no order.
func IsLater(other, own string) bool {
	return semver.IsValid(other) && semver.IsValid(own) && semver.Compare(other, own) > 0
}

// Prebuilt reports whether this vmreplay can run the bundle's programs. A program contains the isolation and the
// protocol of the version that built it, so every other version builds it again from the bundle's sources.
func (b *Bundle) Prebuilt() bool {
	own, err := Version()
	return err == nil && b.Version == own
}

// hashOf returns an abbreviated hash of a file.
func hashOf(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return fmt.Sprintf("%x", h.Sum(nil)[:12]), err
}
