package source

import (
	"go/ast"
	"go/token"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// maxCondition bounds the text of a condition that is compiled into the program.
const maxCondition = 120

// ElsePrefix precedes the condition of an if statement in the waypoint of its else block. IDs of findings depend on it.
const ElsePrefix = "else of "

// A Waypoint is an engine.Waypoint with the position at which a traced program reports it.
type Waypoint struct {
	engine.Waypoint
	At token.Pos
}

// Waypoints returns the functions, conditional blocks and return statements of a file, outer ones first. text is the
// file's source, and path its name in recorded locations.
func Waypoints(files *token.FileSet, file *ast.File, text []byte, path string) (all []Waypoint) {
	ast.Walk(pathMarker{files: files, text: text, all: &all, in: engine.Waypoint{File: path, Function: "init"}}, file)
	return all
}

// A pathMarker collects the waypoints of a file. It implements ast.Visitor, and each function has its own copy.
type pathMarker struct {
	files *token.FileSet
	text  []byte
	all   *[]Waypoint
	// in holds the file and the enclosing function.
	in engine.Waypoint
}

func (m pathMarker) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.FuncDecl:
		if m.in.Function, m.in.Start = FunctionName(n), m.line(n.Pos()); n.Body != nil {
			m.mark(n.Body.Lbrace+1, engine.EntersFunction, n.Pos(), n.End(), "")
		}
	case *ast.FuncLit:
		m.in.Start = m.line(n.Pos())
		m.mark(n.Body.Lbrace+1, engine.EntersFunction, n.Pos(), n.End(), "")
	case *ast.IfStmt:
		condition := m.source(n.Pos(), n.Body.Lbrace)
		m.mark(n.Body.Lbrace+1, engine.EntersBlock, n.Body.Lbrace, n.Body.Rbrace, condition)
		if otherwise, ok := n.Else.(*ast.BlockStmt); ok {
			m.mark(otherwise.Lbrace+1, engine.EntersBlock, otherwise.Lbrace, otherwise.Rbrace, ElsePrefix+condition)
		}
	case *ast.CaseClause:
		m.mark(n.Colon+1, engine.EntersBlock, n.Colon, n.End(), m.source(n.Pos(), n.Colon))
	case *ast.ReturnStmt:
		kind := engine.ReturnsNil
		if len(n.Results) > 0 {
			if last, _ := n.Results[len(n.Results)-1].(*ast.Ident); last == nil || last.Name != "nil" {
				kind = engine.ReturnsValue
			}
		}
		m.mark(n.Pos(), kind, n.Pos(), n.End(), "")
	}
	return m
}

func (m pathMarker) mark(at token.Pos, kind engine.WaypointKind, from, to token.Pos, condition string) {
	w := m.in
	w.Kind, w.Line, w.End, w.Condition = kind, m.line(from), m.line(to), condition
	*m.all = append(*m.all, Waypoint{w, at})
}

func (m pathMarker) line(at token.Pos) int { return m.files.Position(at).Line }

// source returns the text between two positions on one line. Of a long text it keeps both ends.
func (m pathMarker) source(from, to token.Pos) string {
	text := strings.Join(strings.Fields(string(m.text[m.files.PositionFor(from, false).Offset:m.files.PositionFor(to, false).Offset])), " ")
	if len(text) > maxCondition {
		text = strings.ToValidUTF8(text[:maxCondition/2]+text[len(text)-maxCondition/2:], "")
	}
	return text
}
