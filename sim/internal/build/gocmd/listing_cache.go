package gocmd

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"hash"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A listingCache keeps one answer of go list in the cache. Every command needs such an answer to find its binary, and the
// go command takes seconds to list the dependencies of a real operator. The answer holds until a file is added or
// removed, or until an import, a build constraint or a module changes.
//
// The zero value caches nothing.
type listingCache struct {
	tool *GoTool
	// path is the cache's file, and root the folder of the main module.
	path, root string
	// ofWorkingTree is set for a copy of a revision, and has the answer if the change leaves the outline alone. The root is
	// then the folder of the copy, with which all packages below it move.
	ofWorkingTree *listingCache
}

// A storedListing is the content of the file.
type storedListing struct {
	// Root is the folder of the checkout that was listed. Another checkout with the same Outline has the same packages.
	Root, Outline string
	Packages      []ListedPackage
}

// clockSkew is how far the modification time of a file may lag behind the clock.
const clockSkew = 20 * time.Millisecond

// cachedListing returns the cache for the answer to a go command. It caches nothing if the answer may depend on files
// that the answer does not name, as in a workspace or with an overlay.
func (t *GoTool) cachedListing(args []string) listingCache {
	env := maps.Clone(t.goEnv)
	inWorkspace := env["GOWORK"] != "" && env["GOWORK"] != "off"
	if filepath.Ext(env["GOMOD"]) != ".mod" || inWorkspace || HasFlag(slices.Concat(t.goFlags(), args), "-overlay") ||
		HasFlag(slices.Concat(t.goFlags(), t.Flags), "-modfile") {
		return listingCache{}
	}
	stored, err := cache.Open(t.CacheDir)
	if err != nil {
		return listingCache{} // the build reports this error
	}
	modules, err := t.Digest(nil, t.ModuleFiles())
	if err != nil {
		return listingCache{}
	}
	key := newOutline(filepath.Dir(env["GOMOD"]))
	delete(env, "GOMOD")
	fmt.Fprintf(key, "%q %q %s\n", args, env, modules)
	key.addPackage(t.PackageDir()) // so that two revisions of a program can each have an entry
	usual := listingCache{tool: t, path: stored.Path(key.String() + ".listing"), root: key.root}
	if files := revision.CopyContaining(key.root); files != nil { // the revisions must not overwrite each other's entry
		fmt.Fprintln(key, files.Revision.Commit, files.Origin(key.root))
		return listingCache{t, stored.Path(key.String() + ".listing"), files.Dir, &usual}
	}
	return usual
}

// load returns the cached packages, if they are those that go list would print now.
func (c listingCache) load() (_ []ListedPackage, isCurrent bool) {
	var stored storedListing
	text, err := os.ReadFile(c.path)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		if c.ofWorkingTree != nil {
			return c.ofWorkingTree.load()
		}
		return nil, false
	}
	for i := range stored.Packages {
		if p := &stored.Packages[i]; p.Module != nil && c.moves(p) {
			for _, path := range append(p.Module.paths(), &p.Dir) {
				if rel, err := filepath.Rel(stored.Root, *path); err == nil && filepath.IsLocal(rel) {
					*path = filepath.Join(c.root, rel)
				}
			}
		}
	}
	if c.outlineOf(stored.Packages).String() != stored.Outline {
		return nil, false
	}
	_ = os.Chtimes(c.path, time.Time{}, time.Now()) // on failure, the entry is only trimmed sooner
	return stored.Packages, true
}

// moves reports whether another checkout has a package of a module at the same place below its root.
func (c listingCache) moves(p *ListedPackage) bool { return p.Module.Main || c.ofWorkingTree != nil }

// paths returns the fields that hold paths, also those of the replacement.
func (m *ListedModule) paths() []*string {
	if m == nil {
		return nil
	}
	return append(m.Replace.paths(), &m.Dir, &m.GoMod)
}

// save caches the answer of a go command that began at a given time. A failure only makes the next command slower.
func (c listingCache) save(packages []ListedPackage, began time.Time) {
	// A tree that needs an experiment learns so from the failure of its first go command.
	if c.path == "" || c.tool.experiment != "" || slices.ContainsFunc(packages, func(p ListedPackage) bool { return p.Incomplete }) {
		return
	}
	o := c.outlineOf(packages)
	if o.changed.After(began.Add(-clockSkew)) { // the go command may have read an earlier state
		return
	}
	if text, err := json.Marshal(storedListing{c.root, o.String(), packages}); err == nil {
		_ = cache.WriteFile(c.path, text)
	}
}

func (c listingCache) outlineOf(packages []ListedPackage) *outline {
	o := newOutline(c.root)
	for i := range packages {
		switch p := &packages[i]; {
		case p.Standard || p.Module == nil:
		case c.tool.IsDownloaded(p):
			_, err := os.Stat(p.Dir) // the user may have cleaned the module cache
			fmt.Fprintln(o, err == nil)
		default:
			if !c.moves(p) {
				fmt.Fprintln(o, c.root)
			}
			fmt.Fprintf(o, "%q\n", o.read(p.Source().GoMod))
			o.addPackage(p.Dir)
		}
	}
	return o
}

// An outline hashes the parts of some packages that go list reads. It does not depend on the location of root.
type outline struct {
	hash.Hash
	root string
	// changed is the latest modification of a folder or file that was read.
	changed time.Time
}

func newOutline(root string) *outline { return &outline{Hash: sha256.New(), root: root} }

func (o *outline) String() string { return fmt.Sprintf("%.16x", o.Sum(nil)) }

// addPackage adds the place of a package, the names of its files, and the headers of its Go files.
func (o *outline) addPackage(dir string) {
	for _, place := range []string{dir, source.ModuleOf(dir)} {
		rel, _ := filepath.Rel(o.root, place) // a package without a module has no place
		fmt.Fprintf(o, "%q\n", rel)
	}
	entries, _ := os.ReadDir(dir) // a missing folder has no files
	o.noteChange(dir)
	for _, entry := range entries {
		if entry.IsDir() || source.IsTest(entry.Name()) {
			continue
		}
		fmt.Fprintf(o, "%q\n", entry.Name())
		if strings.HasSuffix(entry.Name(), ".go") {
			text := o.read(filepath.Join(dir, entry.Name()))
			embedded := EmbeddedFiles(dir, text)
			fmt.Fprintf(o, "%q %q\n", headerOf(text), embedded)
			for _, name := range embedded {
				o.noteChange(filepath.Join(dir, name))
			}
		}
	}
}

// read returns the content of a file, or nothing if it cannot be read.
func (o *outline) read(path string) []byte {
	text, _ := os.ReadFile(path)
	o.noteChange(path)
	return text
}

func (o *outline) noteChange(path string) {
	if info, err := os.Stat(path); err == nil && info.ModTime().After(o.changed) {
		o.changed = info.ModTime()
	}
}

// headerOf returns the part of a Go file that go list reads: the text up to the last import, or all of a file that
// embeds others or does not parse.
func headerOf(text []byte) []byte {
	file, err := goparse.Header(text)
	if err != nil || bytes.Contains(text, []byte("//go:embed")) {
		return text
	}
	return text[:file.End()-file.FileStart]
}
