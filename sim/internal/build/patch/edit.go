package patch

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"slices"
)

// A SourceEdit is one change at an Anchor. Its code may have several lines, but no comment.
type SourceEdit struct {
	anchor    Anchor
	operation operation
	// old is the code that a replacement removes.
	old  string
	code string
	// alternatives are tried in order if the edit does not match.
	alternatives []SourceEdit
}

type operation int

const (
	prepend operation = iota
	before
	after
	rename
	addFields
	replaceOnce
	replaceAll
)

// Prepend inserts statements at the start of a function, of a statement's first block, or after a label.
func (a Anchor) Prepend(code string) SourceEdit { return a.edit(prepend, "", code) }

// Before inserts statements before the anchor's statement.
func (a Anchor) Before(code string) SourceEdit { return a.edit(before, "", code) }

// After inserts statements after the anchor's whole statement, including its blocks.
func (a Anchor) After(code string) SourceEdit { return a.edit(after, "", code) }

// Rename renames a function, but not its calls, so that an added file can define a wrapper with the old name.
func (a Anchor) Rename(name string) SourceEdit { return a.edit(rename, "", name) }

// AddFields adds fields at the end of a struct.
func (a Anchor) AddFields(fields string) SourceEdit { return a.edit(addFields, "", fields) }

// Replace replaces code that occurs exactly once within the anchor. A directive such as go:linkname counts as code.
func (a Anchor) Replace(old, code string) SourceEdit { return a.edit(replaceOnce, old, code) }

// ReplaceAll replaces code that occurs at least once within the anchor.
func (a Anchor) ReplaceAll(old, code string) SourceEdit { return a.edit(replaceAll, old, code) }

// Or gives an edit an alternative for other versions, which applies if the edit itself does not match.
func (e SourceEdit) Or(alternative SourceEdit) SourceEdit {
	e.alternatives = append(slices.Clip(e.alternatives), alternative)
	return e
}

func (a Anchor) edit(o operation, old, code string) SourceEdit {
	return SourceEdit{anchor: a, operation: o, old: old, code: code}
}

// splices returns the changes of a file's text, given the anchor's declaration.
func (e SourceEdit) splices(f *file, node ast.Node) ([]splice, error) {
	for _, s := range e.anchor.statements {
		inner, err := s.findIn(f, node)
		if err != nil {
			return nil, err
		}
		node = inner
	}
	code := joinLines(e.code)
	switch e.operation {
	case prepend:
		start := startOfBody(node)
		if !start.IsValid() {
			return nil, errors.New("expected a body in Go, found none")
		}
		return f.insertion(start, " "+code+";"), nil
	case before:
		return f.insertion(node.Pos(), code+"; "), nil
	case after:
		return f.insertion(node.End(), "; "+code), nil
	case rename:
		function, isFunction := node.(*ast.FuncDecl)
		if !isFunction {
			return nil, errors.New("expected a function to rename, found other code")
		}
		return []splice{{span: f.spanOf(function.Name), text: code}}, nil
	case addFields:
		return fieldSplices(f, node, code)
	}
	return e.replacements(f.find(node, e.old), code)
}

// startOfBody returns the position after a label's colon, or after the opening brace of a node's first block.
func startOfBody(node ast.Node) token.Pos {
	if labeled, isLabeled := node.(*ast.LabeledStmt); isLabeled {
		return labeled.Colon + 1
	}
	for inner := range ast.Preorder(node) {
		if block, isBlock := inner.(*ast.BlockStmt); isBlock {
			return block.Lbrace + 1
		}
	}
	return token.NoPos
}

func fieldSplices(f *file, node ast.Node, fields string) ([]splice, error) {
	var structure *ast.StructType
	if named, isType := node.(*ast.TypeSpec); isType {
		structure, _ = named.Type.(*ast.StructType)
	}
	if structure == nil {
		return nil, errors.New("expected a struct, found another type")
	}
	existing := structure.Fields.List
	if len(existing) == 0 {
		return f.insertion(structure.Fields.Closing, fields+";"), nil
	}
	return f.insertion(existing[len(existing)-1].End(), "; "+fields), nil
}

func (e SourceEdit) replacements(matches []span, code string) ([]splice, error) {
	if e.operation == replaceOnce && len(matches) != 1 {
		return nil, fmt.Errorf("expected `%s` once, found it %d times", e.old, len(matches))
	}
	if e.operation == replaceAll && len(matches) == 0 {
		return nil, fmt.Errorf("expected `%s`, found it 0 times", e.old)
	}
	var all []splice
	for _, match := range matches {
		all = append(all, splice{span: match, text: code})
	}
	return all, nil
}
