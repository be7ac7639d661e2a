package explore

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// openMemory returns what earlier searches of a scenario have tried, or nil if the search has to be repeatable. A memory only
// saves time, so a problem with one costs a line of the summary, and never the verdict.
func (s *Session) openMemory(start *Seed, result *SessionResult) *tried.ScenarioMemory {
	if s.Options.Budget != Unlimited || s.Options.Shards > 1 || s.Resume {
		return nil
	}
	root, noCache := diskcache.Root()
	inputs, unreadable := start.digest()
	version, unknown := bundle.Version()
	if noCache != nil || unreadable != nil || unknown != nil {
		return nil
	}
	name := fmt.Sprintln("scenario", userfile.Absolute(start.Scenario.Pos.File), start.Variant, s.SeedOf(start))
	code := fmt.Appendln(nil, version, inputs, start.programs(), s.Bound, s.AwaitsRetries, s.Selection.Trees.Flags())
	memory, discarded := tried.OpenScenario(tried.FolderOf(filepath.Join(root, diskcache.Searches), name), fmt.Sprintf("%x", sha256.Sum256(code)))
	if discarded != nil {
		sayOfMemory(result, start, fmt.Sprintf("a damaged memory of earlier searches was discarded, which costs only time: %v", discarded[0]))
	}
	if len(memory.Passed) > 0 {
		sayOfMemory(result, start, fmt.Sprintf("this search continues where %s had passed", render.Plural(len(memory.Passed), "schedule")))
	}
	return memory
}

// saveMemory stores a result of openMemory.
func saveMemory(r *SessionResult, start *Seed, memory *tried.ScenarioMemory) {
	if memory == nil {
		return
	}
	if err := memory.Save(); err != nil {
		sayOfMemory(r, start, fmt.Sprintf("the next search cannot continue this one, because the cache cannot be written: %v", err))
	}
}

func sayOfMemory(r *SessionResult, start *Seed, text string) {
	r.Sections = append(r.Sections, render.Section{Label: "memory", Text: start.Scenario.Metadata.Name + ": " + text})
}
