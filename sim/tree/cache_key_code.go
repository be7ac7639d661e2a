package tree

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

//go:embed *.go
var ownCode embed.FS

// builderDigest hashes the code that instruments a tree and calls the compiler, so that no version of vmreplay uses a binary
// that it would build differently. A hash of vmreplay's executable would discard all binaries after any change.
var builderDigest = sync.OnceValue(func() string {
	return codeDigest(ownCode, fakes.OwnCode, source.OwnCode)
})

// codeDigest hashes the embedded files of some packages, without their tests.
func codeDigest(packages ...fs.FS) string {
	h := sha256.New()
	for _, files := range packages {
		names, _ := fs.Glob(files, "*.go") // embedded files can always be read
		for _, name := range names {
			if !isTest(name) {
				text, _ := fs.ReadFile(files, name)
				fmt.Fprintf(h, "%q %x\n", name, sha256.Sum256(text))
			}
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
