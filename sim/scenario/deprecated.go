// Package scenario keeps the loader of release 464d807 available. Importing it also links the
// built-in packs, which sim.Catalog, sim.Compile, sim.Conditions and sim.Subjects need.
//
// Deprecated: Use packs.Simulator().Load, or package story. See docs/upgrading.md.
package scenario

import (
	"io/fs"
	"sync"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/expr"
)

func init() { run.BuiltinSimulator = sync.OnceValue(withOldTypes) }

// withOldTypes returns a simulator that also has the built-in controllers under their old types.
// Scenarios keep those types, so that they match the ones in a caller's sim.Options.Subjects.
func withOldTypes() *sim.Simulator {
	aliases := sim.Pack{Name: "464d807"}
	for old, current := range packs.Renames().Controllers {
		for _, s := range packs.Simulator().Subjects() {
			if s.Type == current {
				s.Type = old
				aliases.Controllers = append(aliases.Controllers, s)
			}
		}
	}
	s, err := sim.New(append(packs.All(), aliases)...)
	if err != nil {
		panic("scenario: " + err.Error())
	}
	return s
}

// The API version and the kinds of scenario and fixture files.
const (
	APIVersion   = story.APIVersion
	KindScenario = story.KindScenario
	KindFixture  = story.KindFixture
)

type (
	// Scenario is an alias of [story.Scenario].
	Scenario = story.Scenario
	// Catalog is an alias of [story.Catalog].
	Catalog = story.Catalog
	// Source is an alias of [story.Source].
	Source = story.Source
	// Pos is an alias of [story.Pos].
	Pos = story.Pos
	// Error is an alias of [story.Error].
	Error = story.Error
	// Errors is an alias of [story.Errors].
	Errors = story.Errors
)

// Load reads the scenario in one file of fsys. It checks names against cat and compiles
// expressions with env. The error is an Errors.
//
// Deprecated: Use [story.Load].
func Load(fsys fs.FS, path string, fixtures fs.FS, cat Catalog, env *expr.Env) (*Scenario, error) {
	return story.Load(fsys, path, fixtures, complete(cat, env))
}

// LoadAll reads several scenarios. It returns those that it could read, and an Errors for the
// others.
//
// Deprecated: Use [story.LoadAll].
func LoadAll(sources []Source, cat Catalog, env *expr.Env) ([]*Scenario, error) {
	return story.LoadAll(sources, complete(cat, env))
}

// LoadTree reads the scenario in the file root, or all scenarios below the directory root.
//
// Deprecated: Use [story.LoadTree].
func LoadTree(fsys fs.FS, root string, fixtures fs.FS, cat Catalog, env *expr.Env) ([]*Scenario, error) {
	return story.LoadTree(fsys, root, fixtures, complete(cat, env))
}

// OpenPaths finds the scenarios in files and directories, or all built-in ones if paths is empty.
//
// Deprecated: Use packs.Simulator().Sources.
func OpenPaths(paths []string) ([]Source, error) {
	return packs.Simulator().Sources(paths...)
}

func complete(cat Catalog, env *expr.Env) Catalog {
	cat.Env, cat.Renames = env, *packs.Renames()
	return cat
}
