package oracle

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// These are the names of the checks that are derived from reference runs. The IDs of findings depend
// on the names of all checks, so none may change.
const (
	// NoMoreThanNeeded checks that there are never more objects than the reference runs needed.
	NoMoreThanNeeded = "no-more-than-needed"
	// SameEnd checks that a run reaches the final state of the reference runs.
	SameEnd = "same-end"
)

// These are the names of general checks.
const (
	// GrowthEnds checks that the number of objects stops growing.
	GrowthEnds = "growth-ends"
	// LoopsEnd checks that the operator stops writing, and FlappingEnds that no object keeps returning to an earlier state.
	LoopsEnd     = "loops-end"
	FlappingEnds = "flapping-ends"
	// RetriesBackOff checks that a key which keeps failing is not retried at once.
	RetriesBackOff = "retries-back-off"
	// ComplaintsEnd checks that no status keeps reporting an existing object as missing.
	ComplaintsEnd = "complaints-end"
	// DeletionsEnd checks that no object stays terminating.
	DeletionsEnd = "deletions-end"
	// OldLeaderStops checks that a replica stops writing when it has lost its Lease.
	OldLeaderStops = "old-leader-stops"
)

// keepsMaking begins the name of a check that scheduled work goes on.
const keepsMaking = "keeps-making-"

// fewestOracles is how many oracles a generated scenario lists at least, if it lists more than the one that has failed.
const fewestOracles = 5

// HasGeneralChecks reports whether a scenario has the checks with which every generated one begins.
func HasGeneralChecks(all []check.Check) bool {
	has := func(name string) bool {
		return slices.ContainsFunc(all, func(c check.Check) bool { return c.Name == name })
	}
	return has(DeletionsEnd) && has(ComplaintsEnd)
}

// IsGenerated reports whether c, which is among all checks of a generated scenario, is no addition of the user's.
func IsGenerated(c *check.Check, all []check.Check) bool {
	if hasNameOfItsOracle(c) {
		others := slices.DeleteFunc(slices.Clone(all), func(other check.Check) bool { return !hasNameOfItsOracle(&other) })
		return len(others) >= fewestOracles
	}
	names := []string{NoMoreThanNeeded, SameEnd, GrowthEnds, LoopsEnd, FlappingEnds, RetriesBackOff, ComplaintsEnd, DeletionsEnd, OldLeaderStops}
	return slices.Contains(names, c.Name) || strings.HasPrefix(c.Name, keepsMaking)
}

func hasNameOfItsOracle(c *check.Check) bool {
	demand, isOracle := c.Demand.(*check.Oracle)
	return isOracle && demand.Name == c.Name
}

// Checks holds the expectations that were derived from a scenario's reference runs (its runs without
// faults). The zero value yields only the general checks, which apply to any operator.
type Checks struct {
	// FinalState are the objects, and the fields of them, that every reference run ended with.
	FinalState []map[string]any
	// AtMost are the highest numbers of objects that the reference runs needed.
	AtMost []check.Bound
	// Periodic are the kinds of which the reference runs kept creating objects.
	Periodic []check.KeepsMaking
	// Oracles adds the oracles.
	Oracles bool
	// Strict makes the oracles fail in spite of an excuse. Only triage can tell such a failure from one without an excuse.
	Strict bool
	// Only, if not empty, leaves out all other checks.
	Only string
	// Skipped names the general checks that fail even without faults. They are left out, so that the
	// search can find other failures.
	Skipped []string
}

// Timing holds the properties of a scenario that change the time limits and the selection of the
// general checks.
type Timing struct {
	Slow     bool // each API request takes a second
	Periodic bool // the sample has a cron schedule
	// Scheduled reports that the object ends with a cron schedule, even if the sample has none.
	Scheduled bool
}

// general returns the checks that need no reference run. They do not require that all activity stops:
// retries with exponential backoff go on for minutes, and some operators record the time of each
// reconcile.
func (c *Checks) general(timing Timing) []map[string]any {
	growth := "90s"
	if timing.Slow { // starting several pods takes minutes
		growth = "3m"
	}
	all := []map[string]any{
		{"name": DeletionsEnd, "deletionsComplete": "2m"},
		{"name": ComplaintsEnd, "noStaleNotFound": "2m"},
		{"name": RetriesBackOff, "retriesBackOff": true},
	}
	if !timing.Periodic && !timing.Scheduled { // skip these checks for a cron schedule, which keeps causing new objects and writes
		all = append(all,
			map[string]any{"name": FlappingEnds, "noFlapping": "90s"},
			map[string]any{"name": LoopsEnd, "noWriteLoop": "90s"},
			map[string]any{"name": GrowthEnds, "noGrowth": growth},
		)
	}
	return slices.DeleteFunc(all, func(entry map[string]any) bool { return slices.Contains(c.Skipped, entry["name"].(string)) })
}

// oracles returns the entries for the oracles that suit a scenario.
func (c *Checks) oracles(timing Timing) (all []map[string]any) {
	for _, o := range oracles {
		if (!timing.Periodic || o.SuitsCron) && (!o.Traits.NeedsEvidence || o.Name == c.Only) {
			entry := Entry(o.Name)
			if c.Strict && o.HasExcuses {
				entry["strict"] = true
			}
			all = append(all, entry)
		}
	}
	return all
}

// Expect returns the entries of a scenario's expect list.
func (c *Checks) Expect(timing Timing) []map[string]any {
	all := c.general(timing)
	if c.Oracles {
		all = append(all, c.oracles(timing)...)
	}
	if len(c.AtMost) > 0 && (timing.Periodic || !timing.Scheduled) { // a fault makes the run longer, and a schedule then needs more
		all = append(all, map[string]any{"name": NoMoreThanNeeded, "atMost": c.AtMost})
	}
	for _, k := range c.Periodic {
		all = append(all, map[string]any{
			"name": keepsMaking + strings.ToLower(strings.ReplaceAll(k.Kind, ".", "-")), "keepsCreating": k.Kind, "by": k.By, "every": syntax.ShortDuration(k.Every),
		})
	}
	if len(c.FinalState) > 0 {
		all = append(all, map[string]any{"name": SameEnd, "finalState": c.FinalState, "metadataLast": true})
	}
	return slices.DeleteFunc(all, func(entry map[string]any) bool { return c.Only != "" && entry["name"] != c.Only })
}

// Skip leaves out the named checks and reports whether it did. It does nothing unless all of them are
// general checks that are still in use.
func (c *Checks) Skip(names []string, timing Timing) bool {
	for _, name := range names {
		if !slices.ContainsFunc(c.general(timing), func(entry map[string]any) bool { return entry["name"] == name }) {
			return false
		}
	}
	c.Skipped = slices.Concat(c.Skipped, names) // allocate a new slice: copies of Checks in other scenarios share the old one
	return len(names) > 0
}

// Entry returns the entry of a scenario's expect list for the named oracle.
func Entry(name string) map[string]any {
	words := strings.Split(name, "-")
	for i, word := range words[1:] {
		words[i+1] = strings.ToUpper(word[:1]) + word[1:]
	}
	return map[string]any{"name": name, strings.Join(words, ""): true}
}
