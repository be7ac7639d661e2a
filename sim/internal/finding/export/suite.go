package export

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A SpecPackage is the Go package that a spec joins.
type SpecPackage struct {
	// Package is its name, and Client that of its variable of the type client.Client.
	Package, Client string
	// HasManager reports that the package's tests create a manager.
	HasManager bool
}

// Scaffold is the suite that Kubebuilder generates.
var Scaffold = SpecPackage{Package: "controller", Client: "k8sClient"}

// SuiteIn reads the suite in a folder.
func SuiteIn(dir string) (s SpecPackage, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return s, err
	}
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}
		file, err := goparse.Read(token.NewFileSet(), filepath.Join(dir, entry.Name()))
		if err != nil {
			return s, err
		}
		if name := clientIn(file); name != "" && s.Client != Scaffold.Client {
			s.Package, s.Client = file.Name.Name, name
		}
		for node := range ast.Preorder(file) {
			if selector, is := node.(*ast.SelectorExpr); is && (selector.Sel.Name == "NewManager" || types.ExprString(selector) == "manager.New") {
				s.HasManager = true
			}
		}
	}
	if s.Client == "" {
		return s, fmt.Errorf("expected an envtest suite in %s, with a variable such as k8sClient of the type client.Client, found none: name a file beside the suite_test.go", dir)
	}
	return s, nil
}

// clientIn returns the package variable of a file that holds controller-runtime's client, or "".
func clientIn(file *ast.File) (found string) {
	for _, imported := range file.Imports {
		if imported.Path.Value != `"sigs.k8s.io/controller-runtime/pkg/client"` {
			continue
		}
		qualifier := "client"
		if imported.Name != nil {
			qualifier = imported.Name.Name
		}
		for _, declaration := range file.Decls {
			group, is := declaration.(*ast.GenDecl)
			if !is {
				continue
			}
			for _, spec := range group.Specs {
				if v, is := spec.(*ast.ValueSpec); is && v.Type != nil && types.ExprString(v.Type) == qualifier+".Client" && found != Scaffold.Client {
					found = v.Names[0].Name
				}
			}
		}
	}
	return found
}
