package tried

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// A MemoryFolder holds the files of one memory. A search reads all files there, writes their union with its own results under a new
// name, and only then removes the files that it has read. So searches that run side by side need no lock, and the memories of
// several machines are joined by copying their folders together.
type MemoryFolder struct {
	Dir  string
	read []string
}

// FolderOf returns the folder in root for the memory with a name. Neither need exist.
func FolderOf(root, name string) *MemoryFolder {
	return &MemoryFolder{Dir: filepath.Join(root, fmt.Sprintf("%.12x", sha256.Sum256([]byte(name))))}
}

// Read passes the text of each file to include. It returns an error for each file that is damaged or foreign.
func (f *MemoryFolder) Read(include func(text []byte) error) (discarded []error) {
	// A search that ends meanwhile replaces the listed files with one that only another listing shows.
	for isComplete := false; !isComplete; {
		isComplete = true
		entries, _ := os.ReadDir(f.Dir) // Replace reports a folder that cannot be used
		for _, entry := range entries {
			path := filepath.Join(f.Dir, entry.Name())
			if filepath.Ext(path) != ".json" || slices.Contains(f.read, path) {
				continue
			}
			f.read = append(f.read, path)
			text, err := os.ReadFile(path)
			if err == nil {
				err = include(text)
			}
			if errors.Is(err, fs.ErrNotExist) {
				isComplete = false
			} else if err != nil {
				discarded = append(discarded, fmt.Errorf("%s: %w", path, err))
			}
		}
	}
	return discarded
}

// Replace writes a new file, and removes those that have been read, including the discarded ones.
func (f *MemoryFolder) Replace(text []byte) error {
	if err := wholefile.Folder(f.Dir); err != nil {
		return err
	}
	path := filepath.Join(f.Dir, rand.Text()+".json")
	if err := wholefile.Replace(path, text); err != nil {
		return err
	}
	for _, replaced := range f.read {
		_ = os.Remove(replaced) // another search may have done so, and a file that stays only repeats what the new one says
	}
	f.read = []string{path}
	return nil
}
