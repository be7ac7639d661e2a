package build

import (
	"crypto/sha256"
	"fmt"
	"os"
	"runtime"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// A cachedPatcher keeps the places of its edits in the cache, so that the next build parses only the files that have changed.
type cachedPatcher struct {
	*patch.Patcher
	path   string
	loaded []byte
}

// openPatcher returns a patcher for the code in the folder root, as an overlay shows it.
func openPatcher(root string, files *overlay) *cachedPatcher {
	key := sha256.Sum256(fmt.Appendln(nil, builderDigest(), runtime.Version(), root)) // the version is that of the parser
	p := &cachedPatcher{Patcher: patch.NewPatcher(root, files.read), path: files.cache.Path(fmt.Sprintf("%x.matches", key[:16]))}
	p.loaded, _ = os.ReadFile(p.path) // the first build has no such file
	p.LoadMatches(p.loaded)
	return p
}

// save stores the places, or records the use of the loaded ones.
func (p *cachedPatcher) save() {
	text := p.NewMatches()
	if text == nil {
		text = p.loaded
	}
	_ = cache.WriteFile(p.path, text) // a failure only makes the next build slower
}
