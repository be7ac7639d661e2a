package tripwire

import (
	"bytes"
	"go/ast"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
)

// A Wire is a place in a file at which a statement can be inserted.
type Wire struct {
	Path   string
	Offset int
}

// A Contrast says when a program may behave differently from another version.
type Contrast struct {
	// Wires are places in the program.
	Wires []Wire
	// Global describes a change that may take effect although no wire is tripped, as in "a declaration in main.go".
	// It is "" if there is none.
	Global string
}

func (c *Contrast) addGlobal(what, path string) {
	if c.Global == "" {
		c.Global = what + " " + filepath.Base(path)
	}
}

// FileTexts holds one version of some files, by their paths. A file that does not exist is nil.
type FileTexts map[string][]byte

// A Comparer compares the versions of one program.
type Comparer struct {
	instrumented map[string]bool
	parsed       map[string]*goFile // by text
}

// NewComparer takes the paths of the Go files that are compiled and can have wires.
func NewComparer(instrumented map[string]bool) *Comparer {
	return &Comparer{instrumented: instrumented, parsed: map[string]*goFile{}}
}

func (c *Comparer) parse(text []byte) *goFile {
	if c.parsed[string(text)] == nil && len(text) > 0 {
		c.parsed[string(text)] = parse(text)
	}
	return c.parsed[string(text)]
}

// Compare compares the program own with another version. Both must have the same paths: those of the inputs of the build that
// differ, and of all Go files beside those.
func (c *Comparer) Compare(own, other FileTexts) Contrast {
	var contrast Contrast
	for _, path := range slices.Sorted(maps.Keys(own)) {
		switch {
		case (own[path] == nil) != (other[path] == nil):
			contrast.addGlobal("the file", path)
		case !bytes.Equal(own[path], other[path]):
			c.compareFile(&contrast, path, own, other)
		}
	}
	return contrast
}

func (c *Comparer) compareFile(contrast *Contrast, path string, own, other FileTexts) {
	pair := filePair{c.parse(own[path]), c.parse(other[path])}
	if !c.instrumented[path] || pair.own == nil || pair.other == nil || ast.IsGenerated(pair.own.syntax) {
		contrast.addGlobal("the file", path)
		return
	}
	ownPackage := c.packageIn(own, filepath.Dir(path))
	otherPackage := c.packageIn(other, filepath.Dir(path))
	if ownPackage.isIncomplete || otherPackage.isIncomplete {
		contrast.addGlobal("a package that vmreplay cannot parse completely, in", path)
		return
	}
	if pair.own.declarations != pair.other.declarations || otherPackage.noticesFunctionsOf(pair.own, pair.other) || ownPackage.noticesFunctionsOf(pair.other, pair.own) {
		contrast.addGlobal("a declaration in", path)
	}
	// The imports of a package decide which packages are initialized, and in which order.
	if !maps.Equal(ownPackage.imports, otherPackage.imports) || pair.mayRebindImport() {
		contrast.addGlobal("the imports of the package of", path)
	}
	ofInitializers := ownPackage.namesOfInitializers()
	for _, key := range slices.Sorted(maps.Keys(pair.own.functions)) {
		function := pair.own.functions[key]
		wires := []token.Pos{bodyOf(function.Body).from}
		if counterpart := pair.other.functions[key]; counterpart != nil {
			wires = pair.wiresInFunction(function, counterpart)
		}
		if len(wires) > 0 && ofInitializers[function.Name.Name] {
			contrast.addGlobal("a function that initializes a variable, in", path)
		}
		for _, at := range wires {
			contrast.Wires = append(contrast.Wires, Wire{path, pair.own.offset(at)})
		}
	}
}

func (c *Comparer) packageIn(version FileTexts, dir string) goPackage {
	p := goPackage{imports: map[string]bool{}}
	for path, text := range version {
		if filepath.Dir(path) != dir {
			continue
		}
		f := c.parse(text)
		if f == nil { // no binary has this file as code, unless the file has the syntax of a newer Go
			if c.instrumented[path] && len(text) > 0 {
				p.isIncomplete = true
			}
			continue
		}
		p.files = append(p.files, f)
		if c.instrumented[path] {
			for imported := range f.imports {
				p.imports[imported.path] = true
			}
		}
	}
	return p
}

// mayRebindImport reports whether equal code could refer to different packages, as when crypto/rand replaces math/rand.
func (p filePair) mayRebindImport() bool {
	added := p.own.importsBeyond(p.other)
	removed := p.other.importsBeyond(p.own)
	isReplaced := len(added) > 0 && len(removed) > 0
	return isReplaced || slices.ContainsFunc(slices.Concat(added, removed), func(i importedPackage) bool { return i.name == "." || i.path == `"C"` })
}

func (f *goFile) importsBeyond(other *goFile) []importedPackage {
	return slices.DeleteFunc(slices.Collect(maps.Keys(f.imports)), func(i importedPackage) bool { return other.imports[i] })
}
