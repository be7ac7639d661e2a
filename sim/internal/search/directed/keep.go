package directed

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// nearestName is the name of the scenario in which the nearest run is saved, and NearestFile that of its file.
const (
	nearestName = "nearest-run"
	NearestFile = nearestName + ".yaml"
)

// NearestRecord returns the entry under which the user's cache keeps the nearest run. The same command replaces it.
func (r *LogQuery) NearestRecord() *finding.Finding {
	sum := sha256.Sum256([]byte(r.Command))
	stated := &finding.Statement{ID: hex.EncodeToString(sum[:4]), Account: render.Account{Title: "the run that came nearest to a report"}}
	return finding.New(&finding.Evidence{Stated: stated})
}

// SetRun makes a scenario the NearestFile, which repeats one run of a search.
func SetRun(doc *yamledit.Document, schedule fault.Schedule, seed uint64, bound time.Duration) {
	yamledit.Set(doc.Root, "metadata", map[string]any{"name": nearestName}, "")
	yamledit.Append(doc.Root, "schedule", schedule, "until")
	yamledit.Set(doc.Root, "seed", seed, "until")
	yamledit.Set(doc.Root, "grace", bound.String(), "until")
	yamledit.Delete(doc.Root, "verdicts")
}
