package binding

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A HandlerFile is a Go file that fakes an application. It is compiled into the controller's binary, with
// the controller's dependencies.
type HandlerFile struct {
	Application string // the name of the application that it serves
	File        string
}

// handlerPackage returns the name of the package of the handler with index i.
func handlerPackage(i int) string { return "handler" + strconv.Itoa(i) }

// handlerRegistration is the second file of a handler's package.
const handlerRegistration = `//go:build %s

package %s

import vmreplay_network %q

func init() { vmreplay_network.Handle(%q, New) }
`

// addHandlers adds one package for each handler to the injected files.
func addHandlers(files map[string][]byte, handlers []HandlerFile) error {
	for i, h := range handlers {
		text, err := os.ReadFile(h.File)
		if err != nil {
			return fmt.Errorf("the handler of the application %s: %w", h.Application, err)
		}
		file, err := goparse.File(token.NewFileSet(), h.File, text)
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
		header := fmt.Sprintf("//go:build %s\n\n//line %s:%d\n", goruntime.OldestGo, filepath.Base(h.File), 1+bytes.Count(text[:start], []byte("\n")))
		files[handlerPackage(i)+"/handler.go"] = slices.Concat([]byte(header), text[start:])
		files[handlerPackage(i)+"/register.go"] = fmt.Appendf(nil, handlerRegistration, goruntime.OldestGo, file.Name.Name, copies.Agent+"/network", h.Application)
	}
	return nil
}

func isHandlerConstructor(d ast.Decl) bool {
	f, ok := d.(*ast.FuncDecl)
	return ok && f.Recv == nil && f.Name.Name == "New" && f.Type.Params.NumFields() == 1 && f.Type.Results.NumFields() == 1
}

// HandlerImports returns a file for the controller's package that links the handlers. The agent cannot import
// them: they may use the controller's packages, which import the agent.
func (b *BindingFile) HandlerImports(handlers []HandlerFile, module string) []byte {
	text := fmt.Appendf(nil, "package %s\n\n", b.Package)
	for i := range handlers {
		text = fmt.Appendf(text, "import _ %q\n", ImportIn(module, handlerPackage(i)))
	}
	return text
}
