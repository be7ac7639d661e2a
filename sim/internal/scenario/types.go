package scenario

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// The API version and the kinds of scenario and fixture files.
const (
	APIVersion   = "vmreplay/v1alpha1"
	KindScenario = "Scenario"
	KindFixture  = "Fixture"
)

type (
	// Pos is a position in a file.
	Pos = syntax.Pos
	// Error is one problem in a file.
	Error = syntax.Error
	// Errors is a list of problems.
	Errors = syntax.Errors
	// Catalog lists the names that a scenario can refer to.
	Catalog = syntax.Catalog
	// Kind is a kind of object.
	Kind = expr.Kind
	// Object is one object, as decoded JSON.
	Object = syntax.Object
	// Expr is a CEL expression and its position.
	Expr = syntax.Expr
	// Instant is a point in virtual time.
	Instant = syntax.Instant
)

// Alone is the name of the only variant that a scenario without controllers has.
const Alone = "none"

// A Scenario describes an initial state, a timeline of events, and the checks that must pass.
type Scenario struct {
	Metadata    Metadata
	Description string
	Given       Given
	Controllers []Controller
	Timeline    []Event
	Informers   []InformerClock // delayed or paused informers; the keyword is informerDelays
	// Schedule lists faults by decision point. Generated object names depend on the seed, so a
	// scenario with a schedule may also set Seed.
	Schedule []Fault
	Seed     *uint64
	// Grace, if not 0, evaluates the run as a search does: deadlines are extended to this long
	// after the last event or fault, and checks that a search skips, such as those of exact times,
	// are skipped.
	Grace time.Duration
	// Until is the length of the run, in virtual time.
	Until    time.Duration
	Expect   []check.Check
	Verdicts Verdicts

	// Deprecations lists the names of an earlier release that the scenario or its path uses.
	Deprecations []migrate.Deprecation `json:",omitempty"`
	// Expanded is the text of the file with all that given.operator stands for, and with its real neighbours. It is nil
	// if the file has neither.
	Expanded []byte `json:"-"`

	Pos Pos
}

// Replicas returns the processes that take part in leader election, by the key of their Lease.
func (s *Scenario) Replicas() map[string][]string {
	all := map[string][]string{}
	for _, c := range s.Controllers {
		if c.Lease != "" {
			all[c.Lease] = append(all[c.Lease], c.Name)
		}
	}
	return all
}

// Metadata identifies a scenario. Name equals the file name without its extension.
type Metadata struct {
	Name   string
	Labels []string
	// Control declares that every variant is expected to pass.
	Control bool
}
