package patch

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A Patcher applies patches to one module, or to one GOROOT/src.
type Patcher struct {
	root   string
	read   func(path string) ([]byte, error)
	opened map[string]*file
	// whole holds the added files, and nil for the removed ones.
	whole   map[string][]byte
	matches matchCache
}

// NewPatcher returns a Patcher for the code in the folder root. read is os.ReadFile, or its equivalent for an overlay.
func NewPatcher(root string, read func(path string) ([]byte, error)) *Patcher {
	return &Patcher{root: root, read: read, opened: map[string]*file{}, whole: map[string][]byte{}, matches: matchCache{used: map[string]match{}}}
}

// Apply applies a patch. If no form of the patch matches, Apply changes nothing, and returns the mismatches of the
// newest form.
func (p *Patcher) Apply(patch *Patch) error {
	var first error
	for _, form := range patch.forms() {
		splices, err := p.locate(form.Edits)
		if err != nil {
			first = cmp.Or(first, err)
			continue
		}
		for f, more := range splices {
			f.splices = append(f.splices, more...)
		}
		if patch.ReplacesPackage {
			for _, name := range p.goFiles(patch.Package) {
				p.whole[name] = nil
			}
		}
		for name, text := range form.Adds {
			p.whole[name] = []byte(text)
		}
		return nil
	}
	return first
}

// Files returns the content of each changed file, by its path relative to the root. That of a removed file is nil.
func (p *Patcher) Files() map[string][]byte {
	all := maps.Clone(p.whole)
	for name, f := range p.opened {
		if len(f.splices) > 0 {
			all[name] = f.edited()
		}
	}
	return all
}

// locate returns the splices of some edits.
func (p *Patcher) locate(edits []SourceEdit) (map[*file][]splice, error) {
	all := map[*file][]splice{}
	var mismatches []error
	for _, e := range edits {
		f, splices, err := p.locateEither(e)
		if err != nil {
			mismatches = append(mismatches, err)
			continue
		}
		for _, s := range splices {
			if slices.ContainsFunc(slices.Concat(f.splices, all[f]), func(other splice) bool { return s.overlaps(other.span) }) {
				return nil, fmt.Errorf("%s: expected a place for `%s`, found that another edit changes the same code", p.path(f.name), s.text)
			}
			all[f] = append(all[f], s)
		}
	}
	return all, errors.Join(mismatches...)
}

// locateEither returns the splices of an edit, or else of its first alternative that matches. An error is that of the edit itself.
func (p *Patcher) locateEither(e SourceEdit) (*file, []splice, error) {
	var first error
	for _, candidate := range append([]SourceEdit{e}, e.alternatives...) {
		f, splices, err := p.locateOne(candidate)
		if err == nil {
			return f, splices, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, nil, first
}

func (p *Patcher) locateOne(e SourceEdit) (*file, []splice, error) {
	a := e.anchor
	f, m, err := p.matchAmong(e, a.files)
	if err == nil && !m.IsDeclared && a.name != "" {
		f, m, err = p.matchAmong(e, p.portableFilesNaming(a))
	}
	switch {
	case err != nil:
		return nil, nil, err
	case !m.IsDeclared:
		return nil, nil, fmt.Errorf("%s: expected %s, found none", p.path(a.files[0]), a.describe())
	case m.Mismatch != "":
		return nil, nil, fmt.Errorf("%s: in %s, %s", p.path(f.name), a.describe(), m.Mismatch)
	}
	return f, m.splices(), nil
}

// matchAmong returns the first of some files that has the declaration of an edit's anchor, and the match in that file.
func (p *Patcher) matchAmong(e SourceEdit, names []string) (*file, match, error) {
	for _, name := range names {
		f, err := p.open(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, match{}, err
		}
		m, err := p.matches.get(f, e)
		if err != nil || m.IsDeclared {
			return f, m, err
		}
	}
	return nil, match{}, nil
}

// portableFilesNaming returns the files to which an anchor's declaration may have moved. A file for another system does not
// count, because an edit of that file would match and have no effect.
func (p *Patcher) portableFilesNaming(a Anchor) []string {
	identifier := a.name[strings.LastIndex(a.name, ".")+1:]
	var names []string
	for _, name := range p.goFiles(path.Dir(a.files[0])) {
		text, _ := p.read(p.path(name)) // a file that cannot be read declares nothing
		if bytes.Contains(text, []byte(identifier)) && !strings.HasSuffix(name, "_test.go") && isPortable(p.path(name)) {
			names = append(names, name)
		}
	}
	return names
}

// isPortable reports whether both supported systems and both architectures compile a file.
func isPortable(file string) bool {
	for system, architecture := range map[string]string{"linux": "amd64", "darwin": "arm64"} {
		target := build.Default
		target.GOOS = system
		target.GOARCH = architecture
		matches, err := target.MatchFile(filepath.Split(file))
		if err != nil || !matches {
			return false
		}
	}
	return true
}

// goFiles returns the Go files of a folder below the root.
func (p *Patcher) goFiles(dir string) []string {
	entries, _ := os.ReadDir(p.path(dir)) // a missing folder has no files
	var names []string
	for _, entry := range entries {
		if path.Ext(entry.Name()) == ".go" {
			names = append(names, path.Join(dir, entry.Name()))
		}
	}
	return names
}

func (p *Patcher) open(name string) (*file, error) {
	if f := p.opened[name]; f != nil {
		return f, nil
	}
	text, err := p.read(p.path(name))
	if err != nil {
		return nil, err
	}
	f := &file{name: name, text: text, digest: sha256.Sum256(text)}
	p.opened[name] = f
	return f, nil
}

func (p *Patcher) path(name string) string { return filepath.Join(p.root, filepath.FromSlash(name)) }
