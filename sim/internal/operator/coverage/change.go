package coverage

import "go/ast"

// Functions returns the first block of each function that has a changed line. changed reports whether any of
// the lines first to last of a file, named as in a Report, has changed. elsewhere reports that a constant or a
// variable has changed too, which any function may use.
func (p *Program) Functions(changed func(path string, first, last int) bool) (entries Set, elsewhere bool) {
	entries = Set{}
	for _, f := range p.files {
		for _, decl := range f.syntax.Decls {
			if !changed(f.Path, p.position(decl.Pos()).Line, p.position(decl.End()).Line) {
				continue
			}
			switch decl := decl.(type) {
			case *ast.FuncDecl:
				if n := p.entries[p.info.Defs[decl.Name]]; n != nil {
					entries[n.id] = true
				}
			case *ast.GenDecl:
				for _, spec := range decl.Specs {
					_, isValue := spec.(*ast.ValueSpec)
					elsewhere = elsewhere || isValue
				}
			}
		}
	}
	return entries, elsewhere
}

// Targets returns a target for each block with a changed line, or nil if there are more than limit. changed is as for
// Functions.
func (p *Program) Targets(changed func(path string, first, last int) bool, limit int) (all []*Target) {
	callers := p.callers()
	for _, n := range p.nodes {
		if first, last := p.linesOf(n); first > last || !changed(n.file.Path, first, last) {
			continue
		}
		if len(all) == limit {
			return nil
		}
		all = append(all, p.targetOf(n, callers))
	}
	return all
}

// Extent returns the first and the last line of the declaration at a position, or zeros.
func (p *Program) Extent(at Position) (first, last int) {
	for _, f := range p.files {
		for _, decl := range f.syntax.Decls {
			if first, last := p.position(decl.Pos()).Line, p.position(decl.End()).Line; f.Path == at.File && first <= at.Line && at.Line <= last {
				return first, last
			}
		}
	}
	return 0, 0
}
