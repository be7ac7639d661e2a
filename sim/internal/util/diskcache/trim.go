package diskcache

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// maxIdle is how long an unused entry stays, even within the limit.
const maxIdle = 30 * 24 * time.Hour

// Trimmed is the result of trimming a cache.
type Trimmed struct {
	Removed Amount
	// InUse counts the entries that would have been removed if no process held them.
	InUse Amount
	Left  Size
}

// Trim removes the least recently used entries until the cache is no larger than limit, and those that were
// not used for 30 days. It continues after an entry that cannot be removed.
func (c *Cache) Trim(limit Size) (Trimmed, error) {
	return c.trim(func(Size) Size { return limit })
}

// trim is Trim with a limit that depends on the cache's size.
func (c *Cache) trim(limitFor func(total Size) Size) (t Trimmed, err error) {
	if dir, err := os.Open(c.Dir); err == nil {
		defer dir.Close()
		_ = filelock.Lock(dir, filelock.Exclusive) // two processes would each remove the whole excess
	}
	var all []entry
	for _, p := range c.parts {
		entries, problem := p.entries()
		all, err = append(all, entries...), cmp.Or(err, problem)
	}
	for _, e := range all {
		t.Left += e.size
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Or(a.used.Compare(b.used), cmp.Compare(a.path, b.path)) })
	limit, oldest := limitFor(t.Left), time.Now().Add(-maxIdle)
	for _, e := range all {
		if limit > 0 && t.Left <= limit && e.used.After(oldest) {
			break
		}
		switch problem := e.remove(); {
		case problem == nil:
			t.Removed.add(e)
			t.Left -= e.size
		case errors.Is(problem, filelock.ErrHeld):
			t.InUse.add(e)
		default:
			err = cmp.Or(err, problem)
		}
	}
	return t, err
}

// Enforce trims the user's cache to its limit. Call it after adding an entry, while holding that entry.
func Enforce() error {
	c, err := Open()
	if err == nil {
		_, err = c.Trim(c.Limit)
	}
	return err
}
