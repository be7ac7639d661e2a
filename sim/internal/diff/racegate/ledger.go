package racegate

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/util/buildid"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// openLedger reads which faults earlier commands have tried for the same change in a suite. It returns nil with --budget, whose
// result must depend on no earlier command, and on a machine without a cache.
func (g *gate) openLedger(s *suite.BuiltSuite) *memory.Store {
	root, err := diskcache.Root()
	if err != nil || g.limits.Budget > 0 {
		return nil
	}
	return memory.OpenPlan(filepath.Join(root, diskcache.Searches), s, g.digestOfCommand(s), g.limits.Shard)
}

// digestOfCommand covers all that decides the verdict on a suite's trial, apart from the test binary and its variables.
func (g *gate) digestOfCommand(s *suite.BuiltSuite) string {
	digest := sha256.New()
	version, _ := bundle.Version() // the test binary holds most of the code that an upgrade changes
	settings := []any{version, g.change.base.Revision.Commit, g.limits.Shards, s.SearchArgs(), s.Options, g.options.Baseline}
	_ = json.NewEncoder(digest).Encode(settings) // these are plain data
	for _, file := range g.change.files {
		content, _ := buildid.Hash(file) // a removed file has no content
		fmt.Fprintln(digest, relative(g.change.repository.Root, file), content)
	}
	return fmt.Sprintf("%x", digest.Sum(nil))
}

// closeLedger lets the next command continue an unfinished plan. The trials of this command count only if nothing but the untried
// faults keeps the change from passing, because the next command would not see their failures. A complete plan is forgotten, so
// that no pass comes from the cache alone.
func (g *gate) closeLedger(s *gatedSuite) {
	if s.ledger == nil || s.report.ChangePlan == nil {
		return
	}
	var err error
	switch {
	case s.report.ChangePlan.IsComplete:
		err = s.ledger.Remove()
	case s.hasNoObjection():
		err = s.ledger.Save()
	}
	if err != nil {
		console.Say(g.options.Stderr, fmt.Sprintf("the next command cannot continue this one, because the cache cannot be written: %v", err))
	}
}
