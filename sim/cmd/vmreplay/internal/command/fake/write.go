package fake

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// A fileUpdate is what Write has done to one file of fakes.
type fileUpdate struct {
	// Path is absolute.
	Path string
	// Added are the functions that got a fake, and Kept those that already had one.
	Added, Kept []*fakeable
}

const header = `//go:build ` + fakes.Tag + `

// vmreplay calls these fakes in place of the functions that they name, which are then not tested. No other build
// includes this file. "vmreplay fake" only adds to it, so edit it freely.
//
// The variables of this file are the state of the application. They survive restarts of the operator.

package %s
`

const (
	podsPackage  = "k8s.io/api/core/v1"
	podsVariable = `
// %s holds the pods of all namespaces during each call.
//
` + fakes.PodsDirective + `
var %[1]s []%s.Pod
`
)

// Write adds a fake of each function to the file of fakes of its package. It changes no text that a file already has.
func (p *typedModule) Write(functions []*fakeable) (changes []fileUpdate, _ error) {
	byFile := map[string][]*fakeable{}
	for _, f := range functions {
		if file := filepath.Join(filepath.Dir(f.path), source.FakesFile); !slices.Contains(byFile[file], f) {
			byFile[file] = append(byFile[file], f)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		before, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return changes, err
		}
		change := fileUpdate{Path: file}
		text, err := p.extend(before, byFile[file], &change)
		if err == nil && len(change.Added) > 0 {
			err = wholefile.Replace(file, text)
		}
		if err != nil {
			return changes, err
		}
		changes = append(changes, change)
	}
	return changes, nil
}

// A draft is the text that is being added to a file of fakes.
type draft struct {
	pkg *types.Package
	// original is the file of the function whose fake is being written.
	original *ast.File
	// imports holds the name of each package in the file, by its path. added lists the paths that are new.
	imports map[string]string
	added   []string
	// taken holds the names that the file declares.
	taken map[string]bool
}

// extend returns a file with the fakes of some functions of one package. before is nil if the file is new.
func (p *typedModule) extend(before []byte, functions []*fakeable, change *fileUpdate) ([]byte, error) {
	d := &draft{pkg: functions[0].object.Pkg(), original: functions[0].file, imports: map[string]string{}, taken: map[string]bool{}}
	var code string
	if len(before) == 0 {
		before = fmt.Appendf(nil, header, d.pkg.Name())
		if core := p.checked[podsPackage]; core != nil {
			code = fmt.Sprintf(podsVariable, d.freeName("fakePods"), d.importAs(core, "corev1"))
		}
	}
	existing, err := fakes.Parse(path.Join(path.Dir(functions[0].name), source.FakesFile), before)
	if err != nil {
		return nil, fmt.Errorf("no fake was added, because the file has a mistake:\n%w", err)
	}
	syntax := source.Parse(change.Path, before)
	p.readNames(d, syntax)
	for _, f := range functions {
		if slices.ContainsFunc(existing.Replacements, func(r fakes.Replacement) bool { return r.Function == fakes.FunctionOf(f.decl) }) {
			change.Kept = append(change.Kept, f)
			continue
		}
		change.Added, d.original = append(change.Added, f), f.file
		code += d.fake(f)
	}
	formatted, err := format.Source([]byte(code))
	if err != nil {
		return nil, fmt.Errorf("%s: the proposed fakes do not parse, which is a bug of vmreplay: %w", change.Path, err)
	}
	at := endOfImports(syntax)
	return slices.Concat(before[:at], d.importDeclaration(), before[at:], formatted), nil
}

// readNames records the names that a file of fakes already uses.
func (p *typedModule) readNames(d *draft, file *source.File) {
	for _, spec := range file.Imports {
		imported := source.StringOf(spec.Path)
		name := path.Base(imported)
		if known := p.checked[imported]; known != nil {
			name = known.Name()
		}
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if d.taken[name] = true; name != "_" && name != "." {
			d.imports[imported] = name
		}
	}
	for _, decl := range file.Decls {
		for _, name := range source.Nodes[*ast.Ident](decl) {
			d.taken[name.Name] = d.taken[name.Name] || strings.HasPrefix(name.Name, "fake")
		}
	}
}

// endOfImports returns the offset of the line after the package clause and the imports.
func endOfImports(file *source.File) int {
	end := file.Name.End()
	for _, decl := range file.Decls {
		if len(source.Nodes[*ast.ImportSpec](decl)) > 0 {
			end = decl.End()
		}
	}
	offset := source.Positions.PositionFor(end, false).Offset
	if rest := slices.Index(file.Text[offset:], '\n'); rest >= 0 {
		return offset + rest + 1
	}
	return len(file.Text)
}

func (d *draft) importDeclaration() []byte {
	var standard, others string
	for _, imported := range slices.Sorted(slices.Values(d.added)) {
		line := strconv.Quote(imported) + "\n"
		if name := d.imports[imported]; name != path.Base(imported) {
			line = name + " " + line
		}
		if domain, _, _ := strings.Cut(imported, "/"); strings.Contains(domain, ".") {
			others += "\t" + line
		} else {
			standard += "\t" + line
		}
	}
	if len(d.added) == 0 {
		return nil
	} else if standard != "" && others != "" {
		standard += "\n"
	}
	return []byte("\nimport (\n" + standard + others + ")\n")
}

// freeName reserves a name that neither the package nor the file uses.
func (d *draft) freeName(wanted string) string {
	name := wanted
	for n := 2; d.taken[name] || d.pkg.Scope().Lookup(name) != nil; n++ {
		name = wanted + strconv.Itoa(n)
	}
	d.taken[name] = true
	return name
}

// qualifier implements types.Qualifier. It imports a package under the name that the original file uses.
func (d *draft) qualifier(pkg *types.Package) string {
	if pkg == d.pkg {
		return ""
	}
	for _, spec := range d.original.Imports {
		if source.StringOf(spec.Path) == pkg.Path() && spec.Name != nil && spec.Name.Name != "_" && spec.Name.Name != "." {
			return d.importAs(pkg, spec.Name.Name)
		}
	}
	return d.importAs(pkg, pkg.Name())
}

func (d *draft) importAs(pkg *types.Package, name string) string {
	if d.imports[pkg.Path()] == "" {
		d.imports[pkg.Path()], d.added = d.freeName(name), append(d.added, pkg.Path())
	}
	return d.imports[pkg.Path()]
}

func (d *draft) typeName(t types.Type) string { return types.TypeString(t, d.qualifier) }

// fake returns the declaration of the fake of a function.
func (d *draft) fake(f *fakeable) string {
	signature := f.object.Signature()
	var resultTypes, values []string
	for result := range signature.Results().Variables() {
		resultTypes = append(resultTypes, d.typeName(result.Type()))
		values = append(values, d.result(result.Type(), cmp.Or(result.Name(), f.object.Name())))
	}
	list, item := listFor(signature)
	var each string
	if list != nil {
		each, values[0] = d.result(item, ""), "all"
	}
	nameOf := func(v *types.Var) string { // a parameter must hide no package and no variable that the body uses
		if body := strings.Join(values, " ") + each + strings.Join(resultTypes, " "); strings.Contains(body, v.Name()+".") && v.Name() != "" || v.Name() == "all" {
			return v.Name() + "Arg"
		}
		return cmp.Or(v.Name(), "_")
	}
	var receiver, body string
	if v := signature.Recv(); v != nil {
		receiver = "(" + nameOf(v) + " " + d.typeName(v.Type()) + ") "
	}
	var params []string
	for v := range signature.Params().Variables() {
		spelled := d.typeName(v.Type())
		if signature.Variadic() && len(params) == signature.Params().Len()-1 {
			spelled = "..." + strings.TrimPrefix(spelled, "[]")
		}
		params = append(params, nameOf(v)+" "+spelled)
	}
	if list != nil {
		body = fmt.Sprintf("var all %s\nfor range %s {\nall = append(all, %s)\n}\n", resultTypes[0], nameOf(list), each)
	}
	if len(values) > 0 {
		body += "return " + strings.Join(values, ", ") + "\n"
	}
	return fmt.Sprintf("\n%s %s\nfunc %s%s(%s) (%s) {\n%s}\n", fakes.ReplaceDirective, f.object.Name(),
		receiver, d.freeName(fakes.NameFor(f.object.Name())), strings.Join(params, ", "), strings.Join(resultTypes, ", "), body)
}

// listFor recognizes a function such as Health(endpoints []string) []Report, which presumably returns one item for each
// element. It returns the parameter and the type of an item, or nil.
func listFor(signature *types.Signature) (list *types.Var, item types.Type) {
	lists := slices.DeleteFunc(slices.Collect(signature.Params().Variables()), func(v *types.Var) bool {
		_, isSlice := v.Type().Underlying().(*types.Slice)
		return !isSlice || v.Name() == "" || v.Name() == "_"
	})
	if len(lists) != 1 || signature.Results().Len() == 0 {
		return nil, nil
	}
	if result, is := signature.Results().At(0).Type().(*types.Slice); is {
		if _, isBasic := result.Elem().Underlying().(*types.Basic); !isBasic && !isError(result.Elem()) {
			return lists[0], result.Elem()
		}
	}
	return nil, nil
}
