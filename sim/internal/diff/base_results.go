package diff

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
)

// baseResults keeps the results of the base's runs on disk. A later comparison with the same base makes only the runs that it
// does not find. The stored results can therefore save time, but cannot change an answer.
type baseResults struct {
	cache  *shard.ResultCache
	memory setup.Memory
	// signal ends at Ctrl-C.
	signal context.Context
}

// openResults opens the stored results of a base that has not run yet, and lets its pipeline use them.
func openResults(b *pipeline.Base) (*baseResults, error) {
	key, err := keyOfBase(b)
	if err != nil {
		return nil, err
	}
	r := &baseResults{signal: b.Scope.Context()}
	if r.cache, err = shard.OpenCache(key); err != nil {
		return nil, err
	}
	r.memory.Records, r.memory.Recorder = r.cache, r
	b.Remember(&r.memory)
	return r, nil
}

// keyOfBase covers what the runs of a base depend on, apart from the scenario, CRDs, installation and options that the
// key of each run covers. The commit would not be enough, because the copy gets settings and fakes from the working tree.
func keyOfBase(b *pipeline.Base) (shard.RunKey, error) {
	version, err := bundle.Version()
	if err != nil {
		return shard.RunKey{}, err
	}
	program, err := b.Scratch.OpenProgram(b.Subject.TreeName())
	if err != nil {
		return shard.RunKey{}, err
	}
	defer program.Close()
	build, err := program.Fingerprint() // it covers the Go version, the build flags and the dependencies
	if err != nil {
		return shard.RunKey{}, err
	}
	files, err := hashOfFiles(b.Copy.Dir)
	return shard.KeyOf(files, fmt.Appendln(nil, version, bundle.Platform, build, b.Scratch.Isolation.Policy(), b.Copy.Relative(b.Subject.Operator.Dir))), err
}

// hashOfFiles returns a hash of the names and contents of all files below dir. An operator may read any of them.
func hashOfFiles(dir string) ([]byte, error) {
	all, files := sha256.New(), os.DirFS(dir)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if entry.Type() == fs.ModeSymlink {
			target, err := fs.ReadLink(files, name)
			fmt.Fprintf(all, "%q -> %q\n", name, target)
			return err
		}
		f, err := files.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		size, err := io.Copy(all, f)
		fmt.Fprintf(all, "%q %d\n", name, size)
		return err
	})
	return all.Sum(nil), err
}

// Put implements setup.Recorder.
func (r *baseResults) Put(key shard.RunKey, value []byte) {
	if r.signal.Err() == nil { // a signal may have disturbed the run
		r.cache.Put(key, value)
	}
}
