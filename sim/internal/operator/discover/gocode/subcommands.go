package gocode

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// addSubcommands records the subcommands that a syntax node declares.
func (d *ProgramDeclarations) addSubcommands(node ast.Node) {
	switch n := node.(type) {
	case *ast.CompositeLit:
		if source.TypeName(n.Type) == "Command" || field(n, "Action") != nil { // the elements of a list omit their type
			d.addSubcommand(d.text(field(n, "Use")) + d.text(field(n, "Name")))
		}
	case *ast.CallExpr:
		if method, is := n.Fun.(*ast.SelectorExpr); is && method.Sel.Name == "Command" && len(n.Args) == 2 && source.ValueName(method.X) != "exec" {
			d.addSubcommand(d.text(n.Args[0]))
		}
	case *ast.Field:
		if tag := tagOf(n); len(n.Names) == 1 {
			if _, is := tag.Lookup("cmd"); is {
				d.addSubcommand(cmp.Or(tag.Get("name"), strings.ReplaceAll(strings.TrimSpace(repofile.Phrase(n.Names[0].Name)), " ", "-")))
			}
		}
	case *ast.BinaryExpr:
		if isFirstArgument(n.X) {
			d.addSubcommand(d.text(n.Y))
		}
	case *ast.SwitchStmt:
		if isFirstArgument(n.Tag) {
			for _, clause := range n.Body.List {
				for _, value := range clause.(*ast.CaseClause).List {
					d.addSubcommand(d.text(value))
				}
			}
		}
	}
}

// addSubcommand records the first word of a usage line.
func (d *ProgramDeclarations) addSubcommand(usage string) {
	if name, _, _ := strings.Cut(usage, " "); name != "" && unicode.IsLetter(rune(name[0])) && !slices.Contains(d.Subcommands, name) {
		d.Subcommands = append(d.Subcommands, name)
	}
}

func isFirstArgument(e ast.Expr) bool {
	if e == nil {
		return false
	}
	switch e.(type) {
	case *ast.IndexExpr, *ast.CallExpr:
		text := types.ExprString(e)
		return text == "os.Args[1]" || text == "flag.Arg(0)"
	}
	return false
}

func tagOf(f *ast.Field) reflect.StructTag {
	if f.Tag == nil {
		return ""
	}
	return reflect.StructTag(source.StringOf(f.Tag))
}
