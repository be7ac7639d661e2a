package strategy

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// The later rounds raise the number of histories with the budget, unless the user has set that number. The operator
// here has no samples, so nothing runs.
func TestLaterRoundsRaiseTheNumberOfHistories(t *testing.T) {
	for _, test := range []struct {
		name                string
		budget, count, want int
	}{
		{"just above a quick search", campaign.QuickBudget + 1, campaign.HistoriesByBudget, 155},
		{"the default budget", campaign.DefaultBudget, campaign.HistoriesByBudget, 1000},
		{"a budget between two doublings", 500, campaign.HistoriesByBudget, 2500},
		{"the user's number", 500, 7, 7},
	} {
		scope := stop.NewScope(t.Context())
		searcher := &campaign.Searcher{Scope: scope, Budget: test.budget}
		histories := &campaign.Histories{Scope: scope, Count: test.count, Triage: &triage.Triage{Findings: &triage.Findings{}}}
		rs := &Rounds{
			scope: scope, searcher: searcher, histories: histories,
			novel: &campaign.NovelSearcher{Scope: scope, Histories: histories, Searcher: searcher},
			pack:  &campaign.PackScenarios{Subject: &prepare.Subject{}},
		}
		if err := rs.laterRounds(nil); err != nil || histories.Limit != test.want {
			t.Errorf("%s: got %d histories per kind and the error %v, want %d", test.name, histories.Limit, err, test.want)
		}
	}
}
