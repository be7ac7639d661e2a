package build

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// key returns the name in the cache of something that the builder makes from some inputs. It covers all settings of the
// builder too, but not the location of the checkout, so that a fresh checkout reuses what another one has built.
func (b *Builder) key(inputs ...string) string {
	const length = 32
	parser := runtime.Version() // a vmreplay that a newer Go has built can instrument more files
	return b.digest(b.Go.Env(), append(slices.Clip(inputs), parser)...)[:length]
}

// digest hashes a go environment, the flags, the patches, the builder's own code and some inputs.
func (b *Builder) digest(env map[string]string, inputs ...string) string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(env)) {
		value := env[name]
		if name == "GOMOD" || name == "GOWORK" {
			value = b.relative(value)
		}
		fmt.Fprintf(h, "%s=%q\n", name, value)
	}
	fmt.Fprintf(h, "package %q flags %q modfile %q\n", b.Go.Package, b.Go.Flags, b.relative(b.Go.ModFile))
	for _, p := range b.patches {
		fmt.Fprintln(h, *p, b.withheld[p])
	}
	fmt.Fprintf(h, "builder %s inputs %q\n", builderDigest(), inputs)
	return hex.EncodeToString(h.Sum(nil))
}

// relative makes an absolute path relative to the checkout.
func (b *Builder) relative(path string) string {
	if rel, err := filepath.Rel(b.Go.Dir, path); err == nil && filepath.IsAbs(path) {
		return filepath.ToSlash(rel)
	}
	return path
}

// filesDigest hashes the names and the contents of some files. A nil content differs from an empty one.
func filesDigest(files map[string][]byte) string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(h, "%q %v %x\n", name, files[name] == nil, sha256.Sum256(files[name]))
	}
	return hex.EncodeToString(h.Sum(nil))
}

//go:embed *.go binding/*.go copies/*.go gocmd/*.go instrument/*.go patch/*.go tripwire/*.go
var ownCode embed.FS

// builderDigest hashes the code that instruments a checkout and calls the compiler, so that no version of vmreplay uses a
// binary that it would build differently. A hash of vmreplay's executable would discard all binaries after any change.
var builderDigest = sync.OnceValue(func() string {
	return codeDigest(ownCode, fakes.OwnCode, source.OwnCode, goparse.OwnCode)
})

// codeDigest hashes the embedded files of some packages, without their tests.
func codeDigest(packages ...fs.FS) string {
	files := map[string][]byte{}
	for i, embedded := range packages {
		// Embedded files can always be read.
		_ = fs.WalkDir(embedded, ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && !source.IsTest(name) {
				files[fmt.Sprint(i, "/", name)], err = fs.ReadFile(embedded, name)
			}
			return err
		})
	}
	return filesDigest(files)
}
