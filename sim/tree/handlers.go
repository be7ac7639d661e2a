package tree

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// A Handler is a Go file that fakes an application. It is compiled into the controller's binary, with
// the controller's dependencies.
type Handler struct {
	Application string // the name of the application that it serves
	File        string
}

// handlerPackage returns the name, relative to simPrefix, of the package of the handler with index i.
func handlerPackage(i int) string { return "handler" + strconv.Itoa(i) }

// handlerRegistration is the second file of a handler's package.
const handlerRegistration = `//go:build %s

package %s

import vmreplay_lockstep %q

func init() { vmreplay_lockstep.Handle(%q, New) }
`

// addHandlers adds one package for each handler to the injected files.
func (t *Tree) addHandlers(files map[string][]byte) error {
	for i, h := range t.Handlers {
		text, err := os.ReadFile(h.File)
		if err != nil {
			return fmt.Errorf("the handler of the application %s: %w", h.Application, err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), h.File, text, parser.SkipObjectResolution)
		if err != nil {
			return fmt.Errorf("the handler of the application %s: %w", h.Application, err)
		}
		if file.Name.Name == "main" {
			return fmt.Errorf("%s: expected a package that can be imported, found package main: give it any other name", h.File)
		}
		if !slices.ContainsFunc(file.Decls, isHandlerConstructor) {
			return fmt.Errorf("%s: expected a function New that takes the pod and returns its handler, found none: for example, func New(pod *corev1.Pod) http.Handler", h.File)
		}
		// The line directive replaces the build constraints, and keeps the positions in messages.
		start := int(file.Package - file.FileStart)
		header := fmt.Sprintf("//go:build %s\n\n//line %s:%d\n", oldestGo, filepath.Base(h.File), 1+bytes.Count(text[:start], []byte("\n")))
		files[handlerPackage(i)+"/handler.go"] = slices.Concat([]byte(header), text[start:])
		files[handlerPackage(i)+"/register.go"] = fmt.Appendf(nil, handlerRegistration, oldestGo, file.Name.Name, lockstepPath, h.Application)
	}
	return nil
}

func isHandlerConstructor(d ast.Decl) bool {
	f, ok := d.(*ast.FuncDecl)
	return ok && f.Recv == nil && f.Name.Name == "New" && f.Type.Params.NumFields() == 1 && f.Type.Results.NumFields() == 1
}

// importHandlers adds a file to the controller's package that links the handlers. Package lockstep
// cannot import them: they may use the controller's packages, which import lockstep.
func (b *builder) importHandlers(put func(path string, content []byte, name string) error) error {
	if len(b.tree.Handlers) == 0 {
		return nil
	}
	text := fmt.Appendf(nil, "package %s\n\n", b.binding.pkg)
	for i := range b.tree.Handlers {
		text = fmt.Appendf(text, "import _ %q\n", injectedPath(simPrefix+handlerPackage(i), b.module.path))
	}
	const name = injectedPrefix + "linked_handlers_test.go"
	return put(filepath.Join(b.module.packageDir, name), text, name)
}
