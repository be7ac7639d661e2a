package discover

import (
	"bytes"
	"go/ast"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// declarations holds what the source of a program says about the ways to run it.
type declarations struct {
	flags     []Flag
	gates     []string // the feature gates that are off by default
	variables []string // the environment variables that are read as booleans
	names     []string // the strings with which the code compares the name of an object

	subcommands []string
	environment []string // see DeclaredVariables

	at        token.Pos // the position of the syntax node that is being visited
	flagAt    map[string]token.Pos
	constants map[string]string // string constants by their unqualified name; "" if that is ambiguous
}

// declared returns the declarations of the operator's program. It parses the source at the first call.
func (o *Operator) declared() *declarations {
	if o.declarations != nil {
		return o.declarations
	}
	d := &declarations{constants: map[string]string{}, flagAt: map[string]token.Pos{}}
	var files []*source.File
	if o.repo != nil {
		files = o.repo.code.parseProgram(o.Programs[0].Dir)
	}
	for _, file := range files {
		d.addConstants(file)
	}
	for _, file := range files {
		ast.Inspect(file.File, d.visit)
	}
	d.gates, d.variables, d.names = withoutDuplicates(d.gates), withoutDuplicates(d.variables), withoutDuplicates(d.names)
	o.declarations = d
	return d
}

// parseProgram parses a main package and the packages of the repository that it imports, except for
// generated files.
func (code *goCode) parseProgram(main string) (files []*source.File) {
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

// importedBy returns the folder of a main package, followed by the folders of the repository's packages that the
// main package imports, directly or indirectly.
func (code *goCode) importedBy(main string) []string {
	module, all := code.module(), slices.Sorted(maps.Keys(code.packages))
	folders, seen := []string{main}, map[string]bool{}
	for queue := slices.Clone(code.mains[main]); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		if seen[path] {
			continue
		}
		seen[path] = true
		i := slices.IndexFunc(all, func(folder string) bool {
			if module == "" { // the root of a workspace
				return strings.HasSuffix(path, "/"+filepath.ToSlash(folder))
			}
			return path == strings.TrimSuffix(module+"/"+filepath.ToSlash(folder), "/.")
		})
		if i >= 0 && !slices.Contains(folders, all[i]) {
			folders, queue = append(folders, all[i]), append(queue, code.packages[all[i]]...)
		}
	}
	return folders
}

func (d *declarations) addConstants(file *source.File) {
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
func (d *declarations) text(e ast.Expr) string {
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

func (d *declarations) visit(node ast.Node) bool {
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
func (d *declarations) addGate(pair *ast.KeyValueExpr) {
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
		d.gates = append(d.gates, name)
	}
}

func (d *declarations) addComparison(subject, with ast.Expr) {
	_, isVariable := subject.(*ast.Ident)
	switch text, name := d.text(with), source.ValueName(subject); {
	case text == "true":
		d.addVariable(subject)
	case text != "" && !isVariable && (name == "Name" || name == "GetName"):
		d.names = append(d.names, text)
	}
}

// addVariable records the environment variable that an expression such as strings.ToLower(os.Getenv("X")) reads.
func (d *declarations) addVariable(e ast.Expr) {
	call, ok := e.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 {
		return
	}
	if name := d.text(call.Args[0]); source.ValueName(call.Fun) == "Getenv" && name != "" {
		d.variables = append(d.variables, name)
	} else {
		d.addVariable(call.Args[0])
	}
}
