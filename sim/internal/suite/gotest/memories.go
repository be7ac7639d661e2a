package gotest

import (
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// openMemories reads what earlier searches of some suites have tried. save stores the memories again. A memory only saves
// time, so a problem with one costs a line on standard error, and never the verdict.
func openMemories(o *Options, built []*suite.BuiltSuite) (all map[*suite.BuiltSuite]*memory.SearchMemory, save func()) {
	all = map[*suite.BuiltSuite]*memory.SearchMemory{}
	version, _ := bundle.Version() // the test binary holds most of the code that an upgrade changes
	root, noCache := diskcache.Root()
	var stores []*memory.Store
	for _, s := range built {
		if noCache != nil {
			all[s] = memory.New(s, version)
			continue
		}
		store := memory.Open(filepath.Join(root, diskcache.Searches), s, version)
		if store.Discarded != nil {
			console.Say(o.Stderr, fmt.Sprintf("discarding a damaged or foreign memory of earlier searches of %s, which costs only time: %v", s.Package(), store.Discarded[0]))
		}
		all[s] = store.Memory
		stores = append(stores, store)
	}
	return all, func() {
		unsaved := noCache
		for _, store := range stores {
			if err := store.Save(); err != nil {
				unsaved = err
			}
		}
		if unsaved != nil {
			console.Say(o.Stderr, fmt.Sprintf("the next search cannot continue this one, because the cache cannot be written: %v", unsaved))
		}
	}
}
