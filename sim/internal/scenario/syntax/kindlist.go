package syntax

// KindList returns a field for a list of kinds, each written as for Kind.
func (r *Reader) KindList(name, about string, to *[]string) Field {
	f := r.Names(name, about, "kind", to, func(all []Name) {
		for i, n := range all {
			(*to)[i] = r.kindCalled(n)
		}
	})
	f.Schema = func() Schema { return ListOf(Words(r.Catalog.kindNames())) }
	return f
}
