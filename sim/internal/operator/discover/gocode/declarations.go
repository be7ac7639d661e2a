package gocode

import (
	"bytes"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// ProgramDeclarations holds what the source of a program says about the ways to run it.
type ProgramDeclarations struct {
	Flags     []Flag
	Gates     []string // the feature gates that are off by default
	Variables []string // the environment variables that are read as booleans
	Names     []string // the strings with which the code compares the name of an object

	Subcommands []string
	Environment []string // the variables that are read by a constant name, or named in a struct tag

	at        token.Pos // the position of the syntax node that is being visited
	FlagAt    map[string]token.Pos
	constants map[string]string // string constants by their unqualified name; "" if that is ambiguous
}

// DeclarationsOf parses the program in a folder.
func (code *ImportGraph) DeclarationsOf(program string) *ProgramDeclarations {
	d := &ProgramDeclarations{constants: map[string]string{}, FlagAt: map[string]token.Pos{}}
	files := code.parseProgram(program)
	for _, file := range files {
		d.addConstants(file)
	}
	for _, file := range files {
		ast.Inspect(file.File, d.visit)
	}
	return d
}

// addNew appends a name to a list that lacks it.
func addNew(list *[]string, name string) {
	if !slices.Contains(*list, name) {
		*list = append(*list, name)
	}
}

// parseProgram parses a main package and the packages of the repository that it imports, except for
// generated files.
func (code *ImportGraph) parseProgram(main string) (files []*source.File) {
	for _, folder := range code.importedBy(main) {
		for _, path := range source.Package(filepath.Join(code.dir, folder)) {
			text, err := os.ReadFile(path)
			generated := bytes.Contains(text, []byte("\n// Code generated ")) || bytes.HasPrefix(text, []byte("// Code generated "))
			if err == nil && !generated {
				files = append(files, source.Parse(path, text))
			}
		}
	}
	return source.Valid(files)
}

func (d *ProgramDeclarations) addConstants(file *source.File) {
	ast.Inspect(file.File, func(node ast.Node) bool {
		decl, ok := node.(*ast.GenDecl)
		if !ok || decl.Tok != token.CONST {
			return true
		}
		for _, spec := range decl.Specs {
			spec := spec.(*ast.ValueSpec)
			for i, value := range spec.Values[:min(len(spec.Values), len(spec.Names))] {
				name, text := spec.Names[i].Name, d.text(value)
				if other, known := d.constants[name]; known && other != text {
					text = ""
				}
				d.constants[name] = text
			}
		}
		return false
	})
}

// text returns the value of a constant string expression, or "".
func (d *ProgramDeclarations) text(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // "" for a number
		return text
	case *ast.Ident:
		return d.constants[e.Name]
	case *ast.SelectorExpr:
		return d.constants[e.Sel.Name]
	case *ast.BinaryExpr:
		if x, y := d.text(e.X), d.text(e.Y); e.Op == token.ADD && x != "" && y != "" {
			return x + y
		}
	}
	return ""
}

func (d *ProgramDeclarations) visit(node ast.Node) bool {
	if node != nil {
		d.at = node.Pos()
	}
	d.addSubcommands(node)
	d.addEnvironment(node)
	switch n := node.(type) {
	case *ast.CallExpr:
		d.addFlagCall(n)
		if name := source.ValueName(n.Fun); name == "ParseBool" && len(n.Args) == 1 || name == "EqualFold" && len(n.Args) == 2 && d.text(n.Args[1]) == "true" {
			d.addVariable(n.Args[0])
		}
	case *ast.CompositeLit:
		d.addFlagLiteral(n)
	case *ast.KeyValueExpr:
		d.addGate(n)
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			d.addComparison(n.X, n.Y)
			d.addComparison(n.Y, n.X)
		}
	}
	return true
}

// field returns the value of a field in a struct literal, or nil.
func field(literal *ast.CompositeLit, name string) ast.Expr {
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok && source.ValueName(pair.Key) == name {
			return pair.Value
		}
	}
	return nil
}

// addGate records an entry such as Gears: {Default: false, PreRelease: featuregate.Alpha}. Of a list of
// versioned entries, the last one counts.
func (d *ProgramDeclarations) addGate(pair *ast.KeyValueExpr) {
	spec, ok := pair.Value.(*ast.CompositeLit)
	if ok && len(spec.Elts) > 0 {
		if last, versioned := spec.Elts[len(spec.Elts)-1].(*ast.CompositeLit); versioned {
			spec = last
		}
	}
	if !ok || source.ValueName(field(spec, "Default")) != "false" || source.ValueName(field(spec, "LockToDefault")) == "true" {
		return
	}
	if name := d.text(pair.Key); name != "" {
		addNew(&d.Gates, name)
	}
}

func (d *ProgramDeclarations) addComparison(subject, with ast.Expr) {
	_, isVariable := subject.(*ast.Ident)
	switch text, name := d.text(with), source.ValueName(subject); {
	case text == "true":
		d.addVariable(subject)
	case text != "" && !isVariable && (name == "Name" || name == "GetName"):
		addNew(&d.Names, text)
	}
}

// addVariable records the environment variable that an expression such as strings.ToLower(os.Getenv("X")) reads.
func (d *ProgramDeclarations) addVariable(e ast.Expr) {
	call, ok := e.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 {
		return
	}
	if name := d.text(call.Args[0]); source.ValueName(call.Fun) == "Getenv" && name != "" {
		addNew(&d.Variables, name)
	} else {
		d.addVariable(call.Args[0])
	}
}
