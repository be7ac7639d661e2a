package upgrade

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
)

// denials returns a hazard for each permission that the last release needs only because it took over.
func (t *UpgradeTrial) denials() (all []Hazard) {
	for _, d := range t.Result.Denials {
		if d.Tolerated || d.At < t.From || !t.takesOver(d.Process) {
			continue
		}
		all = append(all, Hazard{
			Type: Denied, Field: d.Permission.String(), Rank: consequence.NeverRecovers, Callers: d.Callers,
			Title:  fmt.Sprintf("After the %s, the operator may not %s", t.event(), d.Permission),
			Effect: []string{"the API server denies the request with 403"},
			Cause:  []string{t.actor() + " needs this permission for existing objects, and its roles lack it"},
		})
	}
	return all
}
