package shard

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// maxCachedBytes is the size from which a ResultCache takes no more results. The first runs of a search are those that
// every later search repeats.
const maxCachedBytes = 256 << 20

// A ResultCache is a journal in the user's cache, which keeps the results of one program from one command to the next. A
// result that is missing or damaged only costs its run, so only OpenCache can fail. A ResultCache is safe for concurrent use.
type ResultCache struct {
	journal *ShardJournal
	hold    io.Closer
	limit   int64
}

// OpenCache opens the cache of a program. subject must cover all that the program's runs depend on, apart from what their
// own keys cover. OpenCache fails if another process has that cache open.
func OpenCache(subject RunKey) (*ResultCache, error) {
	root, err := diskcache.Root()
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(root, diskcache.Results, fmt.Sprintf("%x", subject[:16]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	hold, err := diskcache.Hold(dir)
	if err != nil {
		return nil, err
	}
	header := &Header{Index: 1, Count: 1, Identity: Identity{Inputs: fmt.Sprintf("%x", subject)}}
	journal, err := Open(dir, header)
	if err != nil && !errors.Is(err, errBusy) && os.RemoveAll(journalPath(dir, header)) == nil { // the file is not ours, or damaged
		journal, err = Open(dir, header)
	}
	if err != nil {
		return nil, errors.Join(err, hold.Close())
	}
	return &ResultCache{journal, hold, maxCachedBytes}, nil
}

// Get returns the value of a key, or nil.
func (c *ResultCache) Get(key RunKey) []byte { return c.journal.Get(key) }

// Put stores a value, unless the cache or the disk is full.
func (c *ResultCache) Put(key RunKey, value []byte) {
	if c.journal.size() < c.limit {
		_ = c.journal.Put(key, value) // a later command makes the run again
	}
}

// Close closes the cache, and applies the size limit of the user's cache to the other entries.
func (c *ResultCache) Close() {
	_ = c.journal.Close(false) // the next command ignores an incomplete record
	_ = diskcache.Enforce()    // the results are usable even if the user's cache stays too large
	_ = c.hold.Close()
}
