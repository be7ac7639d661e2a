package coverage

// Extent returns the first and the last line of the declaration at a position, or zeros.
func (p *Codebase) Extent(at Position) (first, last int) {
	for _, f := range p.files {
		for _, decl := range f.syntax.Decls {
			if first, last := p.position(decl.Pos()).Line, p.position(decl.End()).Line; f.Path == at.File && first <= at.Line && at.Line <= last {
				return first, last
			}
		}
	}
	return 0, 0
}
