package build

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// aliasFolder returns the folder of the aliases of patched modules. It is the same for all checkouts that share Go's build
// cache, because the go command compiles a package and its importers again if the package has moved. It is outside the
// checkout, where some CI systems keep the caches, because -coverpkg=./... would match the aliases there.
func aliasFolder(b *Builder) string {
	home, _ := os.UserHomeDir() // without it, the last choice is relative
	for _, parent := range []string{b.Go.BuildCache(), b.Cache.Dir, filepath.Join(home, ".cache")} {
		if filepath.IsAbs(parent) && !isInModuleOrWorkspace(parent) {
			return parent + aliasRoot
		}
	}
	return b.Go.BuildCache() + aliasRoot
}

func isInModuleOrWorkspace(dir string) bool {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, name := range []string{"go.mod", "go.work"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return true
			}
		}
	}
	return false
}

// makeAliasFolders creates an empty folder for each package that an overlay has below root. The go command starts vet in
// the folder of every dependency, and that call does not see the overlay.
func makeAliasFolders(files *overlay, root string) error {
	made := map[string]bool{}
	for path := range files.replace {
		if !strings.HasPrefix(path, root+"/") || filepath.Ext(path) != ".go" {
			continue
		}
		dir := filepath.Dir(path)
		if made[dir] {
			continue
		}
		made[dir] = true
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return diskcache.ExplainFull(fmt.Errorf("expected to create folders for vet: set GOCACHE to a writable folder outside the module: %w", err))
		}
	}
	return nil
}
