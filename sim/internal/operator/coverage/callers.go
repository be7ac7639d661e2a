package coverage

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// LastLine returns the line on which the function's declaration ends.
func (f *Callable) LastLine() int { return source.Line(f.syntax.End()) }

// CallersOfFunctions returns the functions that call or refer to each function, in the order of the source. A call through an
// interface counts for each of the program's implementations.
func (p *Codebase) CallersOfFunctions() map[*Callable][]*Callable {
	owners := map[*node]*Callable{}
	for _, f := range p.DeclaredFunctions() {
		for _, n := range f.nodes {
			owners[n] = f
		}
	}
	callers := map[*Callable][]*Callable{}
	for _, f := range p.DeclaredFunctions() {
		for _, n := range f.nodes {
			for _, entry := range n.calls {
				called := owners[entry]
				if called != nil && called != f && !slices.Contains(callers[called], f) {
					callers[called] = append(callers[called], f)
				}
			}
		}
	}
	return callers
}
