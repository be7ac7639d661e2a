package shard

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ShardJournals holds the finished journals of all shards of one search. It is safe for concurrent use.
type ShardJournals struct {
	// Header is that of the first shard.
	*Header
	files []*file // by index
}

// Find returns the journals among some files, and below some folders.
func Find(paths []string) (journals []string, _ error) {
	for _, root := range paths {
		before := len(journals)
		if info, err := os.Stat(root); err != nil {
			return nil, err
		} else if !info.IsDir() {
			journals = append(journals, root)
			continue
		}
		err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && filepath.Ext(name) == Extension {
				journals = append(journals, filepath.Join(root, name))
			}
			if name != "." && errors.Is(err, fs.ErrPermission) { // as lost+found on a volume
				return fs.SkipDir
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", root, err)
		}
		if len(journals) == before {
			return nil, fmt.Errorf("%s: expected the --out of vmreplay try --shard, with a file *%s, or that of vmreplay test --shard, found none", root, Extension)
		}
	}
	return journals, nil
}

// OpenSet opens at least one journal. It fails unless they are all shards of one search, each finished and given once.
func OpenSet(paths []string) (*ShardJournals, error) {
	s := &ShardJournals{}
	for _, path := range paths {
		if err := s.add(path); err != nil {
			s.Close()
			return nil, err
		}
	}
	slices.SortFunc(s.files, func(a, b *file) int { return a.header.Index - b.header.Index })
	if err := s.checkComplete(); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *ShardJournals) add(path string) error {
	opened, err := os.Open(path)
	if err != nil {
		return err
	}
	f, err := scan(opened)
	if err == nil {
		err = s.admit(f)
	}
	if err != nil {
		return errors.Join(err, opened.Close())
	}
	s.files = append(s.files, f)
	s.Header = s.files[0].header
	return nil
}

// admit returns an error unless a journal is a further shard of the set's search.
func (s *ShardJournals) admit(f *file) error {
	h := f.header
	if h == nil || h.Index < 1 || h.Index > h.Count {
		return fmt.Errorf("%s is empty or damaged: run its shard again", f.Name())
	}
	for _, other := range s.files {
		if err := other.header.accepts(h); err != nil {
			return fmt.Errorf("%s belongs to another search than %s: %w", f.Name(), other.Name(), err)
		}
		if other.header.Index == h.Index {
			return fmt.Errorf("shard %d/%d is given twice: as %s and as %s", h.Index, h.Count, other.Name(), f.Name())
		}
	}
	return nil
}

// maxNamed is how many missing shards an error names.
const maxNamed = 10

func (s *ShardJournals) checkComplete() (err error) {
	var missing []string
	for i := 1; i <= s.Count && len(missing) < maxNamed; i++ {
		if !slices.ContainsFunc(s.files, func(f *file) bool { return f.header.Index == i }) {
			missing = append(missing, fmt.Sprintf("%d/%d", i, s.Count))
		}
	}
	if len(missing) > 0 {
		err = fmt.Errorf("expected %d shards, found %d: missing %s", s.Count, len(s.files), strings.Join(missing, ", "))
	}
	for _, f := range s.files {
		if !f.finished {
			err = errors.Join(err, fmt.Errorf("%s: shard %d/%d has not finished, or its journal is damaged: run its command again with vmreplay %s, which continues it",
				f.Name(), f.header.Index, s.Count, s.Version))
		}
	}
	return err
}

// Get returns the value of a key in the first shard that has one, or nil.
func (s *ShardJournals) Get(key RunKey) []byte {
	for _, f := range s.files {
		if value := f.get(key); value != nil {
			return value
		}
	}
	return nil
}

// Close closes the journals.
func (s *ShardJournals) Close() {
	for _, f := range s.files {
		_ = f.Close() // it was only read
	}
}
