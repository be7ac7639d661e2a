package testbinary

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// assetHook may replace the path that envtest has found for a binary. ownFolder is the Environment's BinaryAssetsDirectory.
//
//go:linkname assetHook sigs.k8s.io/controller-runtime/pkg/internal/testing/process.vmreplayAsset
var assetHook func(found, ownFolder string) string

// downloadHook is called when an Environment starts that would download its binaries.
//
//go:linkname downloadHook sigs.k8s.io/controller-runtime/pkg/envtest.vmreplaySkipsDownload
var downloadHook func(version string) (afterStart func())

// assets finds the binaries that an Environment would use under go test.
type assets struct {
	// downloads holds the version that each starting Environment would download, by the ID of its goroutine.
	downloads map[uint64]string
}

func installAssets() *assets {
	a := &assets{downloads: map[uint64]string{}}
	assetHook = a.find
	downloadHook = func(version string) func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		a.downloads[patched.Goroutine()] = cmp.Or(version, "latest")
		return func() {
			patched.EnterSimulator()
			defer patched.LeaveSimulator()
			delete(a.downloads, patched.Goroutine())
		}
	}
	return a
}

// downloadVersion returns the version that the caller's Environment would download, or "".
func (a *assets) downloadVersion() string { return a.downloads[patched.Goroutine()] }

// find implements assetHook.
func (a *assets) find(found, ownFolder string) string {
	if ownFolder == "" || !strings.HasPrefix(filepath.Base(filepath.Dir(found)), wire.StandInAssets) {
		return found
	}
	if version := a.downloadVersion(); version != "" { // an earlier go test may have left the download
		ownFolder = filepath.Join(ownFolder, strings.TrimPrefix(version, "v")+"-"+runtime.GOOS+"-"+runtime.GOARCH)
	}
	name := filepath.Base(found)
	own := filepath.Join(ownFolder, name)
	if name == "kubectl" && !exists(own) && exists(found) {
		return found // nothing has downloaded the binaries, but the PATH has a kubectl
	}
	return own
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
