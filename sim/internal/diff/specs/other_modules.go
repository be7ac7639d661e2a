package specs

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// testsOfOtherModules returns the new and edited tests outside the operator's module, such as those of a nested module api.
// diff does not plan to run them, but the user has to learn that.
func (c *comparison) testsOfOtherModules() (all []effect.ChangedTest) {
	for _, name := range c.files {
		if !source.IsTest(name) || slices.ContainsFunc(strings.Split(name, "/"), inventory.IsOutsideWildcards) {
			continue
		}
		module := source.ModuleOf(filepath.Join(c.module.Dir, path.Dir(name)))
		if module == "" || module == c.module.Dir {
			continue
		}
		declared := declarationsIn(map[string][]byte{name: c.read(coverage.Head, name)})
		markEdits(declared, declarationsIn(map[string][]byte{name: c.read(coverage.Base, name)}))
		detail := "the test belongs to another module: run vmreplay test -C " + shellword.Quote(userfile.Relative(module)) + " ./..."
		for _, d := range declared {
			if d.edit != unedited {
				all = append(all, effect.ChangedTest{Name: d.title, File: name, Line: d.first, Guard: effect.TestNotRun, Detail: detail, Result: verdict.Passed})
			}
		}
	}
	return all
}
