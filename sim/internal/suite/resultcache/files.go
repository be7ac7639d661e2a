package resultcache

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// maxHashedSize bounds the time that the check of a file takes. Of a larger file, the size and the time count, as for go test.
const maxHashedSize = 16 << 20

// A fileUse says how a run has looked at a file or folder.
type fileUse struct {
	Path string
	// IsOpened is false for os.Stat and its like.
	IsOpened bool
	// IsTimed reports that the run may have looked at the times of the file, of a link to it, or of a folder's entries.
	IsTimed bool `json:",omitempty"`
}

// A fileState is a hash of what a run could learn from a use of a file.
type fileState struct {
	fileUse
	State string
}

// A stateReader reads each state once, because the suites of a project share their CRDs.
type stateReader struct{ known map[fileUse]string }

func (r *stateReader) read(use fileUse) (string, error) {
	if state, isKnown := r.known[use]; isKnown {
		return state, nil
	}
	hash := sha256.New()
	if err := describe(hash, use); err != nil {
		return "", err
	}
	if r.known == nil {
		r.known = map[fileUse]string{}
	}
	r.known[use] = fmt.Sprintf("%x", hash.Sum(nil))
	return r.known[use], nil
}

// describe writes the state of a file. The time of a folder or of an opened file counts only if the run has asked for times,
// because a fresh checkout has other times, and because "make test" often generates the same CRDs again.
func describe(w io.Writer, use fileUse) error {
	target, _ := os.Readlink(use.Path) // "" for any other file
	info, missing := os.Stat(use.Path)
	fmt.Fprintf(w, "%q %v\n", target, missing)
	if use.IsTimed {
		describeTimes(w, use)
	}
	if info == nil {
		return nil
	}
	fmt.Fprintln(w, info.Mode())
	switch {
	case info.IsDir() && use.IsOpened:
		return describeEntries(w, use.Path)
	case info.IsDir():
		return nil
	case use.IsOpened && !info.Mode().IsRegular():
		return fmt.Errorf("%s is a pipe, a socket or a device", use.Path)
	case use.IsOpened && info.Size() <= maxHashedSize:
		return copyFile(w, use.Path)
	}
	fmt.Fprintln(w, info.Size(), info.ModTime().UnixNano())
	return nil
}

// describeTimes writes all the sizes and times that go test compares.
func describeTimes(w io.Writer, use fileUse) {
	write := func(info fs.FileInfo, err error) {
		if err == nil { // describe writes what is missing
			fmt.Fprintln(w, info.Size(), info.ModTime().UnixNano())
		}
	}
	write(os.Stat(use.Path))
	write(os.Lstat(use.Path))
	if info, err := os.Stat(use.Path); err != nil || !info.IsDir() || !use.IsOpened {
		return
	}
	entries, _ := os.ReadDir(use.Path) // describeEntries returns the error
	for _, e := range entries {
		write(e.Info())
	}
}

func describeEntries(w io.Writer, folder string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "%q %v\n", e.Name(), info.Mode())
		if info.Mode().IsRegular() {
			fmt.Fprintln(w, info.Size())
		}
	}
	return nil
}

func copyFile(w io.Writer, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(w, file)
	return err
}
