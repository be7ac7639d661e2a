package build

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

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
			return diskcache.ExplainFull(fmt.Errorf("expected to create folders for vet in Go's build cache: set GOCACHE to a writable folder: %w", err))
		}
	}
	return nil
}
