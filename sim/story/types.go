// Package story is the language of the scenarios: its parts, and the loader that
// turns a YAML file into them or says where and why it cannot.
//
// How a field is read, described and written is in package syntax. Each event, check
// and fault is one file of package event, check or fault; it adds itself to the table
// of its family, from which files are read, editors complete and vmreplay explains.
// To add one, write its file, with an example, and its test.
//
// What a scenario may name (kinds, controllers, stand-ins, settings) the package is
// told by a Catalog.
package story

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// APIVersion and the kinds of the files.
const (
	APIVersion   = "vmreplay/v1alpha1"
	KindScenario = "Scenario"
	KindFixture  = "Fixture"
)

type (
	// Pos is where something stands in a file.
	Pos = syntax.Pos
	// Error is one problem of one file.
	Error = syntax.Error
	// Errors are all problems that were found.
	Errors = syntax.Errors
	// Catalog is what exists outside the file: names are checked against it.
	Catalog = syntax.Catalog
	// Kind is a kind of object.
	Kind = expr.Kind
	// Object is one object, as decoded JSON.
	Object = syntax.Object
	// Expr is a condition and where it stands.
	Expr = syntax.Expr
	// Instant is a point in virtual time.
	Instant = syntax.Instant
)

// Alone is the variant of a scenario without controllers, which is about the cluster alone.
const Alone = "none"

// A Scenario is one story: what is there, what happens, what must hold.
type Scenario struct {
	Metadata    Metadata
	Description string
	Given       Given
	Controllers []Controller
	Timeline    []Event
	Informers   []InformerClock // informerClock
	// Schedule are faults of single decisions, by name. Names of generated objects
	// depend on the seed, so a scenario with a schedule may fix it.
	Schedule []Fault
	Seed     *uint64
	// Grace, if it is not 0, has the run judged as one of a search: what must
	// happen eventually has that long after the last event and the last
	// fault, and checks that are about the written schedule are left out.
	Grace time.Duration
	// Until is the length of the run, in virtual time.
	Until    time.Duration
	Expect   []check.Check
	Verdicts Verdicts

	// Deprecations lists the names of an earlier release that the scenario or its path uses.
	Deprecations []Deprecation `json:",omitempty"`

	Pos Pos
}

// Replicas are the processes that elect a leader, by the key of their Lease.
func (s *Scenario) Replicas() map[string][]string {
	all := map[string][]string{}
	for _, c := range s.Controllers {
		if c.Lease != "" {
			all[c.Lease] = append(all[c.Lease], c.Name)
		}
	}
	return all
}

// Metadata names a scenario. Name equals the file's name without its ending.
type Metadata struct {
	Name   string
	Labels []string
	// Control declares that no variant is expected red.
	Control bool
}
