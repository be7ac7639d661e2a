package specs

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A catalog holds the tests of one binary: first as the source declares them, and after list as the binary runs them.
type catalog struct {
	*comparison
	*binary
	builder *builder
	// declared holds the tests that the binary owns, and runners names the Go tests that run Ginkgo.
	declared []*declaration
	runners  []string
	// specs are in the order in which the suite runs them.
	specs []*spec
}

// newCatalog reads the declarations, which needs no build.
func newCatalog(b *builder) *catalog {
	c := &catalog{comparison: b.comparison, binary: b.binary, builder: b}
	for _, d := range b.declarations(b.files) {
		if d.runsSpecs {
			c.runners = append(c.runners, d.title)
		}
		if b.Owns[d.file] {
			c.declared = append(c.declared, d)
		}
	}
	if len(c.declared) > 0 {
		markEdits(c.declared, b.declarations(nil))
	}
	return c
}

func (c *catalog) hasEdits() bool {
	return slices.ContainsFunc(c.declared, func(d *declaration) bool { return d.edit != unedited })
}

// list finds the specs of the working tree's binary, and reports whether that binary starts.
func (c *catalog) list(t *loop.T, gaps *gapRecorder) bool {
	c.findRunner(t)
	for _, d := range c.declared {
		if !d.isSpec && !d.runsSpecs && d.syntaxError == nil {
			c.specs = append(c.specs, &spec{declaration: d, catalog: c, name: d.title})
		}
	}
	if len(c.runners) == 0 {
		return true
	}
	listing := c.dryRun(c.runners[0])
	r := c.simulate(t, listing)[0]
	if !gaps.started(t, coverage.Head, r, c.runners) {
		return false
	}
	byName := map[string]*spec{}
	for _, listed := range r.Listed {
		d := c.declarationAt(listing.Module.Relative(listed.Place))
		if d == nil {
			continue
		}
		if namesake := byName[listed.Name]; namesake == nil {
			byName[listed.Name] = &spec{declaration: d, catalog: c, name: listed.Name}
			c.specs = append(c.specs, byName[listed.Name])
		} else if d.edit > namesake.edit {
			namesake.declaration = d
		}
	}
	for _, group := range r.Order {
		var earlier []*spec
		for _, name := range group {
			if s := byName[name]; s != nil {
				s.needs, earlier = slices.Clip(earlier), append(earlier, s)
			}
		}
	}
	return true
}

// declarationAt returns the declaration of the spec at a file and line, or nil if another binary owns the file. A spec that a
// helper makes gets a declaration without source.
func (c *catalog) declarationAt(place string) *declaration {
	at := callstack.Parse(place) // without a line, no declaration matches
	if i := slices.IndexFunc(c.declared, func(d *declaration) bool {
		return d.isSpec && d.file == at.File && d.first <= at.Line && at.Line <= d.last
	}); i >= 0 {
		return c.declared[i]
	}
	if !c.Owns[at.File] && slices.ContainsFunc(c.Tests, func(f *source.ModuleFile) bool { return f.Name == at.File }) {
		return nil
	}
	return &declaration{isSpec: true, file: at.File, first: at.Line}
}
