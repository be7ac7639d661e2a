package shard

import (
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A ShardJournal is the journal of a running shard. It is safe for concurrent use.
type ShardJournal struct {
	mutex      sync.Mutex
	file       *file
	out        io.Writer // appends to file
	compressor *flate.Writer
	err        error // the first write error
}

// Open opens the journal of a shard in dir. If an earlier process has left one, it continues that.
func Open(dir string, h *Header) (*ShardJournal, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(journalPath(dir, h), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return nil, err
	}
	j := &ShardJournal{out: f}
	if err := j.resume(f, h); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return j, nil
}

func journalPath(dir string, h *Header) string {
	return filepath.Join(dir, fmt.Sprintf("%d-of-%d%s", h.Index, h.Count, Extension))
}

// errBusy means that another process has a journal open.
var errBusy = errors.New("another process is running")

func (j *ShardJournal) resume(f *os.File, h *Header) (err error) {
	// Other errors mean that the file system has no locks.
	if err := filelock.Lock(f, filelock.TryExclusive); errors.Is(err, filelock.ErrHeld) {
		return fmt.Errorf("%s: %w shard %d/%d: give each its own number", f.Name(), errBusy, h.Index, h.Count)
	}
	if j.file, err = scan(f); err != nil {
		return err
	}
	if j.compressor, err = flate.NewWriter(nil, flate.BestSpeed); err != nil {
		return err
	}
	if earlier := j.file.header; earlier != nil {
		if err := errors.Join(h.accepts(earlier), compare(property{"shard", h.Index, earlier.Index})); err != nil {
			return fmt.Errorf("%s belongs to another search: %w; delete it, or choose another --out", f.Name(), err)
		}
		return f.Truncate(j.file.whole) // a killed process may have left a part of a record
	}
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	if err := f.Truncate(0); err != nil {
		return err
	}
	j.write([]byte(magic))
	return j.Put(headerKey, text)
}

// Path returns the path of the journal's file.
func (j *ShardJournal) Path() string { return j.file.Name() }

// Finished reports whether an earlier process has finished the shard.
func (j *ShardJournal) Finished() bool { return j.file.finished }

// Get returns the value of a key, or nil.
func (j *ShardJournal) Get(key RunKey) []byte {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.file.get(key)
}

// size returns the length of the journal's file.
func (j *ShardJournal) size() int64 {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.file.whole
}

// Put appends a value. After an error it writes nothing more, and returns that error.
// It leaves out a value that cannot be masked, whose run is then made again.
func (j *ShardJournal) Put(key RunKey, value []byte) error {
	value, isMasked := mask.RecordToSeal(j.Path(), value)
	if !isMasked {
		return nil
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	all := record(j.compressor, key, value)
	at := span{j.file.whole + recordHead, int64(len(all) - recordHead)}
	if j.write(all); j.err == nil {
		j.file.values[key.label()] = at
	}
	return j.err
}

func (j *ShardJournal) write(data []byte) {
	if j.err != nil {
		return
	}
	if _, err := j.out.Write(data); err != nil {
		j.err = fmt.Errorf("the shard stopped, because its journal cannot be written: %w; the same command continues it", err)
	}
	j.file.whole += int64(len(data))
}

// Close closes the journal. With finished, it first marks the shard as complete.
func (j *ShardJournal) Close(finished bool) error {
	if finished && !j.file.finished {
		_ = j.Put(endKey, nil) // j.err has the error
	}
	if err := errors.Join(j.file.Sync(), j.file.Close()); j.err == nil {
		return err
	}
	return j.err
}
