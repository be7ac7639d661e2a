// Package goroot builds the patched runtime: modified copies of Go source files that make any code
// in a testing/synctest bubble deterministic. `go build -overlay` compiles the copies in place of
// the installed files, which are not modified.
//
// With the patches, one goroutine of a bubble runs at a time, until it blocks, yields or exits. All
// randomness comes from the run's seed: map order, select, timer order, random numbers and hash
// keys. Virtual time advances while a goroutine waits for a lock held in its own bubble or
// busy-waits on the clock. Decoded JSON is cached for speed. The directory added holds the new
// code, and the tables edits, podEdits, suiteEdits and rewrites insert the calls to it.
//
// The patches take effect only in a process that vmreplay starts for a run, or that has
// VMREPLAY_DETERMINISTIC=1 in its environment. Any other process behaves as with stock Go.
//
// Real sockets and pipes remain nondeterministic, because they follow real time. See
// docs/contributing/go-runtime.md for the details and for porting to a new Go release.
package goroot

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// supportedVersions lists the Go versions that the edits were tested with.
const supportedVersions = "go1.25, go1.26 and go1.27"

//go:embed added
var added embed.FS

// Files returns the patched and added files for a Go installation, keyed by path. If the patches do
// not apply, the error names the supported Go versions.
func Files(goroot string) (map[string][]byte, error) {
	src := filepath.Join(goroot, "src")
	files := map[string][]byte{}
	for _, e := range slices.Concat(edits, podEdits, suiteEdits) {
		path, text, err := read(files, src, e.file)
		if err != nil {
			return nil, err
		}
		old := []byte(e.old)
		at := bytes.Index(text, old)
		if at < 0 || bytes.Contains(text[at+len(old):], old) {
			return nil, fmt.Errorf("cannot patch this Go (supported: %s): expected %q once in %s, found it %d times", supportedVersions, e.old, path, bytes.Count(text, old))
		}
		files[path] = slices.Replace(text, at, at+len(old), []byte(e.new)...) // in place, because large files get many edits
	}
	for _, r := range rewrites {
		path, text, err := read(files, src, r.file)
		if err != nil {
			return nil, err
		}
		files[path] = []byte(r.replacer.Replace(string(text)))
		if bytes.Equal(files[path], text) {
			return nil, fmt.Errorf("cannot patch this Go (supported: %s): expected %s in %s, found none", supportedVersions, r.target, path)
		}
	}
	err := fs.WalkDir(added, "added", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		below := strings.TrimSuffix(strings.TrimPrefix(name, "added/"), ".txt")
		files[filepath.Join(src, filepath.FromSlash(below))], err = added.ReadFile(name)
		return err
	})
	return files, err
}

// read returns the first file that exists among the "|"-separated names, with the edits made so
// far.
func read(changed map[string][]byte, src, names string) (path string, text []byte, err error) {
	for name := range strings.SplitSeq(names, "|") {
		path = filepath.Join(src, filepath.FromSlash(name))
		b, ok := changed[path]
		if !ok {
			b, err = os.ReadFile(path)
		}
		if ok || err == nil {
			return path, b, nil
		}
	}
	return "", nil, fmt.Errorf("cannot patch this Go (supported: %s): %w", supportedVersions, err)
}
