package wholefile_test

import (
	"path/filepath"
	"sync"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// Shards that start together check the same missing folder.
func TestConcurrentChecksOfAFolder(t *testing.T) {
	path := filepath.Join(t.TempDir(), "out", "shards")
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for range 100 {
				if err := wholefile.CheckFolder(path); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	group.Wait()
}
