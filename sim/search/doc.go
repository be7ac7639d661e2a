// Package search (an implementation detail of vmreplay) looks for schedules that make a scenario fail. It runs the
// scenario with faults, groups the failures by cause, shrinks one failure of each cause, and saves it as a scenario
// that replays without the search.
//
// A Search starts with the run without faults. Next come batches of faults of
// one type, such as a relist at every deletion, delaying every event of one watch or failing every first write, which show
// quickly whether any of them matters. It then goes from small schedules to large ones: each single
// fault, writes that keep failing, outages of external systems, pairs of faults, PCT schedules and random schedules. The
// coverage of the single faults selects the first pairs: see Lead.
//
// Some single faults would only repeat what another does: the delay of an event that nothing reads in the
// meantime, a lost response to a write that changes nothing, or a crash in the same state as an earlier
// crash. These rules cannot see a controller's memory, such as a retry counter, so no fault is ruled out.
// Redundant faults come last among the single faults and are not paired, and random schedules still draw them.
//
// The findings depend on the scenario, the variant, the seed and the budget, but not on the number
// of workers or their speed: schedules are numbered before they run, and outcomes are processed in
// that order.
//
// A Player runs schedules one at a time in this process. A Pool runs them in several processes,
// because client-go uses math/rand's global source, which concurrent runs in one process would
// share. A Runner distributes schedules over either.
//
// The types here are aliases of types in sim/internal/search/faults and sim/internal/finding. Their fields and
// methods are public API, and are documented in full there:
//
//	go doc github.com/vmreplay/vmreplay/sim/internal/search/faults.Options
//	go doc github.com/vmreplay/vmreplay/sim/internal/finding.Finding
package search
