package races

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A specLine is a line as the ID of a race digests it.
type specLine struct {
	// text is the line, and how many equal lines precede it in its spec.
	text string
	// spec is the result of specAround, or "" outside the test files.
	spec string
	// isInOtherSpec reports that another spec of the file has an equal line.
	isInOtherSpec bool
}

func locateInSpec(s *suite.BuiltSuite, f wire.StackLine) specLine {
	if !f.InTestFile() {
		return specLine{text: TextOf(s, f)}
	}
	source, _ := os.ReadFile(s.Module.Absolute(f.File)) // TextOf does without the file
	lines := strings.Split(string(source), "\n")
	positions := token.NewFileSet()
	tree, err := goparse.File(positions, f.File, source)
	if err != nil || f.Line < 1 || f.Line > len(lines) {
		return specLine{text: TextOf(s, f)}
	}
	text := tokensOf(lines[f.Line-1])
	located := specLine{spec: specAround(positions, tree, f.Line)}
	earlier := 0
	for i, line := range lines {
		switch {
		case tokensOf(line) != text:
		case specAround(positions, tree, i+1) != located.spec:
			located.isInOtherSpec = true
		case i+1 < f.Line:
			earlier++
		}
	}
	located.text = text + strconv.Itoa(earlier)
	return located
}

// specAround names the function that holds a line, and the first argument of each call to which a function literal around that
// line is passed. Those arguments are the names of containers, specs and subtests, whichever framework declares them.
func specAround(positions *token.FileSet, tree *ast.File, line int) string {
	holdsLine := func(n ast.Node) bool {
		return positions.Position(n.Pos()).Line <= line && line <= positions.Position(n.End()).Line
	}
	isBody := func(argument ast.Expr) bool {
		_, isLiteral := argument.(*ast.FuncLit)
		return isLiteral && holdsLine(argument)
	}
	var names strings.Builder
	ast.Inspect(tree, func(n ast.Node) bool {
		if n == nil || !holdsLine(n) {
			return false
		}
		switch n := n.(type) {
		case *ast.FuncDecl:
			names.WriteString(n.Name.Name + "\n")
		case *ast.CallExpr:
			if slices.IndexFunc(n.Args, isBody) > 0 {
				names.WriteString(types.ExprString(n.Args[0]) + "\n")
			}
		}
		return true
	})
	return names.String()
}
