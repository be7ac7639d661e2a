// Package logmatch finds the logging calls and error texts in a program's source that produce a reported
// log line, and recognizes the same line in the log of a run.
//
// Each text in the source becomes a template with holes: fmt.Errorf("scaling %s: %w", name, err) matches
// "scaling web: ..." for any name. A line of a run is the same as the reported line if it matches the same
// templates, and has the same class of API error. Values do not matter, except that two constants that the
// source declares as alternatives, such as two phases, are told apart. Dependencies are not searched.
package logmatch

import (
	"fmt"
	"go/ast"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Site is a place in the source that produces a part of a log line.
type Site struct {
	File string // absolute
	Line int
	// Function has the form "(*T).method" or "function". It is empty at package level.
	Function string
	// Text is the message or format string, with %v for the parts that are not constant.
	Text string
	// Error is set for an error text, as opposed to a logging call.
	Error bool
	// Verbose is set for V(n) with n > 0 and for Debug, which a run may not print.
	Verbose bool
}

// An Index holds the texts that a program can log. It is safe for concurrent use.
type Index struct {
	templates map[string]*template   // by key
	byWord    map[string][]*template // by each distinctive word
	functions map[string][]function  // by name
	enums     map[string][]int       // for a word, the sets of alternative constants that have it
}

// A function is a declaration that a stack trace can name.
type function struct {
	site       Site
	importPath string
	end        int
}

// A sourceFile is a Go file with the import path of its package.
type sourceFile struct {
	*source.File
	importPath string
}

// NewIndex parses the Go files below dirs, except tests and vendored or generated code. It does not check types,
// and takes what it can from a file with syntax errors.
func NewIndex(dirs ...string) (*Index, error) {
	x := &Index{templates: map[string]*template{}, byWord: map[string][]*template{}, functions: map[string][]function{}, enums: map[string][]int{}}
	e := &extractor{index: x, constants: map[string]ast.Expr{}, wrappers: map[string]wrapper{}}
	var files []sourceFile
	seen, importPaths := map[string]bool{}, map[string]string{}
	for _, dir := range dirs {
		root, err := filepath.Abs(dir)
		if err != nil {
			return nil, err
		}
		paths, err := source.List(root, isSkippedFolder)
		if err != nil {
			return nil, fmt.Errorf("cannot read the source: %w", err)
		}
		for _, f := range source.Read(slices.DeleteFunc(paths, isSkippedFile)...) {
			if !seen[f.Path] {
				seen[f.Path] = true
				files = append(files, sourceFile{f, importPathOf(filepath.Dir(f.Path), importPaths)})
			}
		}
	}
	for _, pass := range []func(sourceFile){e.declare, e.findWrappers, e.extract} {
		for _, f := range files {
			e.pkg = f.Name.Name
			pass(f)
		}
	}
	return x, nil
}

// isSkippedFolder reports whether a folder holds only tests, or code that the go command ignores.
func isSkippedFolder(name string) bool {
	return strings.HasPrefix(name, "_") || slices.Contains([]string{"testdata", "test", "tests", "e2e"}, name)
}

// isSkippedFile reports whether a file is no Go code, is a test, is generated, or is ignored by the go command.
func isSkippedFile(file string) bool {
	name := filepath.Base(file)
	generated := strings.HasSuffix(name, ".pb.go") || strings.HasPrefix(name, "zz_generated")
	return !source.IsCode(name) || generated || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
}

var (
	majorVersion = regexp.MustCompile(`/v\d+(/|$)`)
	closure      = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|-fm)+$`)
)

// importPathOf returns the import path of a directory, or "" if it is in no module.
func importPathOf(dir string, known map[string]string) string {
	p, ok := known[dir]
	if ok {
		return p
	}
	p = source.ModulePath(dir)
	if parent := filepath.Dir(dir); p == "" && parent != dir {
		p = importPathOf(parent, known)
		if p != "" {
			p = path.Join(p, filepath.Base(dir))
		}
	}
	known[dir] = p
	return p
}

// add indexes a text, in which holes stand for the parts that are not constant.
func (x *Index) add(text string, site Site) {
	t := newTemplate(text)
	if t.distinctive == 0 || t.words == 1 && (site.Error || len(t.anchor) < 4) {
		return
	}
	if known := x.templates[t.key]; known != nil {
		t = known
	} else {
		x.templates[t.key] = t
		for _, e := range t.elements {
			if list := x.byWord[e.word]; isDistinctive(e.word) && (len(list) == 0 || list[len(list)-1] != t) {
				x.byWord[e.word] = append(list, t)
			}
		}
	}
	if !slices.Contains(t.sites, site) {
		t.sites = append(t.sites, site)
	}
}

// functionsOf returns the declarations of a frame such as "example.com/m/pkg.(*T).method.func1".
func (x *Index) functionsOf(frame string) (found []function) {
	frame = strings.ReplaceAll(frame, "[...]", "")
	slash := strings.LastIndexByte(frame, '/') + 1
	last, name, _ := strings.Cut(frame[slash:], ".")
	pkg := majorVersion.ReplaceAllString(frame[:slash]+strings.ReplaceAll(last, "%2e", "."), "$1")
	name = closure.ReplaceAllString(name, "")
	// The name of an inlined closure starts with those of its callers.
	for ; name != "" && found == nil; _, name, _ = strings.Cut(name, ".") {
		for _, f := range x.functions[name] {
			own := majorVersion.ReplaceAllString(f.importPath, "$1")
			if own == pkg || strings.HasSuffix(own, "/"+strings.TrimLeft(pkg, "./")) || own == "" && filepath.Base(filepath.Dir(f.site.File)) == last {
				found = append(found, f)
			}
		}
	}
	return found
}
