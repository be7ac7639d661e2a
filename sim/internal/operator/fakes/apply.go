package fakes

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// PositionRoot precedes FakesFile.Name in the positions of the generated code. The compiler would put the folder of the
// overlay's files before a relative path.
const PositionRoot = "/vmreplay-fakes/"

// bubbleName is the name under which the generated code imports bubble.
const bubbleName = "vmreplay_fakes"

// An Overlay holds the files of a package after its functions have been replaced.
type Overlay struct {
	// Fakes is the new text of the file of fakes, and Changed that of the other files that change, by their keys.
	Fakes   []byte
	Changed map[string][]byte
	// Suspects names the fakes whose signatures are spelled differently from those of their functions. Only the
	// compiler knows whether the types differ, so these errors serve to explain a failed build.
	Suspects []error
}

// An original is a file of the package that is being edited.
type original struct {
	text      []byte
	positions *token.FileSet
	syntax    *ast.File
	// appended holds the functions that take the place of the renamed ones.
	appended []byte
}

// Apply replaces the functions of a package. files holds the text of the package's other Go files, by any key, and
// bubble is the import path of that package in the operator's module.
func (f *FakesFile) Apply(files map[string][]byte, bubble string) (*Overlay, error) {
	overlay := &Overlay{Fakes: f.withoutConstraint(bubble), Changed: map[string][]byte{}}
	missing := slices.Clone(f.Replacements)
	var mistakes, unparsed []error
	var declared []string
	for _, key := range slices.Sorted(maps.Keys(files)) {
		o := &original{text: slices.Clone(files[key]), positions: token.NewFileSet()}
		var err error
		if o.syntax, err = goparse.File(o.positions, key, o.text); err != nil {
			unparsed = append(unparsed, err) // unless a fake needs the file, the compiler decides whether it is valid
			continue
		}
		for _, function := range source.Nodes[*ast.FuncDecl](o.syntax) {
			declared = append(declared, FunctionOf(function))
			i := slices.IndexFunc(missing, func(r Replacement) bool { return r.Function == FunctionOf(function) })
			if i < 0 {
				continue
			}
			r := missing[i]
			missing = slices.Delete(missing, i, i+1)
			if why := Unreplaceable(function); why != "" {
				mistakes = append(mistakes, fmt.Errorf("%s: %s cannot be replaced, because %s: replace a function that calls it, or one that it calls", r.At, r.Function, why))
				continue
			}
			if expected, found := outline(function.Type), outline(r.fake.Type); expected != found {
				overlay.Suspects = append(overlay.Suspects, fmt.Errorf("%s: expected the signature of %s, which is %s, found %s: update the fake", r.At, r.Function, expected, found))
			}
			o.replace(function, f.Package()+"."+r.Function, r)
		}
		if o.appended != nil {
			overlay.Changed[key] = slices.Concat(withImport(o.text, o.offset(o.syntax.Name.End()), bubble), o.appended)
		}
	}
	if len(missing) > 0 && len(unparsed) > 0 {
		r := missing[0]
		return overlay, fmt.Errorf("%s: expected a function %s in package %s, found none in the files that vmreplay can parse: %w", r.At, r.Function, f.Package(), unparsed[0])
	}
	for _, r := range missing {
		advice := "rename or delete the fake"
		if similar := nearest.Word(r.Function, declared); similar != "" {
			advice = "did you mean " + similar + "?"
		}
		mistakes = append(mistakes, fmt.Errorf("%s: expected a function %s in package %s, found none: %s", r.At, r.Function, f.Package(), advice))
	}
	return overlay, errors.Join(mistakes...)
}

// withoutConstraint returns the file of fakes as it is compiled: without its constraint, and with a function that
// registers its variables.
func (f *FakesFile) withoutConstraint(bubble string) []byte {
	text := slices.Clone(f.text)
	offset := func(at token.Pos) int { return f.positions.PositionFor(at, false).Offset }
	copy(text[offset(f.constraint.Pos()):], strings.Repeat(" ", len(f.constraint.Text)))
	if len(f.variables) == 0 {
		return text
	}
	text = append(withImport(text, offset(f.syntax.Name.End()), bubble), "\nfunc init() {\n"...)
	for _, v := range f.variables {
		name := path.Join(path.Dir(f.Name), v.name)
		text = fmt.Appendf(text, "\t%s.AddFakeVariable(%q, %q, &%s, %t)\n", bubbleName, name, v.at, v.name, v.holdsPods)
	}
	return append(text, "}\n"...)
}

// withImport imports bubble on the line of the package clause, which ends at the offset.
func withImport(text []byte, offset int, bubble string) []byte {
	return slices.Concat(text[:offset], []byte("; import "+bubbleName+" "+strconv.Quote(bubble)), text[offset:])
}

func (o *original) offset(at token.Pos) int { return o.positions.PositionFor(at, false).Offset }

func (o *original) source(n ast.Node) string {
	return string(o.text[o.offset(n.Pos()):o.offset(n.End())])
}

// replacementFormat is the function that takes the place of a replaced one. Its positions are those of the fake, so
// the compiler reports a changed signature there, and call stacks, which omit files of fakes, end at the call.
const replacementFormat = `
//line %[1]s
func %[2]s%[3]s(%[4]s) (%[5]s) {
//line %[1]s
	var vmreplayFake func(%[4]s) (%[5]s) = %[6]s
//line %[1]s
	%[7]s.CallFake(%[8]q, %[9]q, []interface{}{%[10]s}, []interface{}{%[11]s}, func() { %[12]s }); return
}
`

// replace renames a function to "_", and appends one that calls the fake. name is what the trace calls the function.
func (o *original) replace(function *ast.FuncDecl, name string, r Replacement) {
	copy(o.text[o.offset(function.Name.Pos()):], "_"+strings.Repeat(" ", len(function.Name.Name)-1))
	receiver, fake := "", r.fake.Name.Name
	var described []string
	if function.Recv != nil {
		receiver, fake = "(vmreplayReceiver "+o.source(function.Recv.List[0].Type)+") ", "vmreplayReceiver."+fake
		described = []string{"vmreplayReceiver"}
	}
	args, params := o.rename(function.Type.Params, "vmreplayArg")
	values, results := o.rename(function.Type.Results, "vmreplayResult")
	call := "vmreplayFake(" + strings.Join(args, ", ")
	if list := function.Type.Params.List; len(list) > 0 {
		if _, isVariadic := list[len(list)-1].Type.(*ast.Ellipsis); isVariadic {
			call += "..."
		}
	}
	call += ")"
	pointers := ""
	if len(values) > 0 {
		call, pointers = strings.Join(values, ", ")+" = "+call, "&"+strings.Join(values, ", &")
	}
	o.appended = fmt.Appendf(o.appended, replacementFormat, PositionRoot+r.At, receiver, function.Name.Name, params, results, fake,
		bubbleName, name, r.At, strings.Join(append(described, args...), ", "), pointers, call)
}

// rename numbers the parameters or results of a function, which may have no names. It returns the new names, and
// their declarations.
func (o *original) rename(fields *ast.FieldList, prefix string) (names []string, declarations string) {
	var declared []string
	for i, t := range typesOf(fields) {
		names = append(names, prefix+strconv.Itoa(i))
		declared = append(declared, names[i]+" "+o.source(t))
	}
	return names, strings.Join(declared, ", ")
}

// typesOf returns the type of each parameter or result. fields may be nil.
func typesOf(fields *ast.FieldList) (all []ast.Expr) {
	if fields == nil {
		return nil
	}
	for _, field := range fields.List {
		all = append(all, slices.Repeat([]ast.Expr{field.Type}, max(1, len(field.Names)))...)
	}
	return all
}

// outline formats a signature without names, and without packages, which two files may import under different names.
func outline(signature *ast.FuncType) string {
	list := func(fields *ast.FieldList) string {
		var texts []string
		for _, t := range typesOf(fields) {
			text := strings.ReplaceAll(types.ExprString(t), "interface{}", "any")
			for _, qualified := range source.Nodes[*ast.SelectorExpr](t) {
				text = strings.Replace(text, types.ExprString(qualified), qualified.Sel.Name, 1)
			}
			texts = append(texts, text)
		}
		return "(" + strings.Join(texts, ", ") + ")"
	}
	return strings.TrimSuffix("func"+list(signature.Params)+" "+list(signature.Results), " ()")
}
