// Package search looks for schedules that make a scenario fail. It runs the scenario with faults,
// groups the failures by cause, shrinks one failure of each cause, and saves it as a scenario that
// replays without the search.
//
// A Search starts with the baseline run, which has no added faults. Next come batches of faults of
// one type, such as delaying every event of one watch or failing every first write, which show
// quickly whether any of them matters. It then goes from small schedules to large ones: each single
// fault, writes that keep failing, pairs of faults, PCT schedules and random schedules. The
// coverage of the single faults selects the first pairs: see Lead.
//
// The findings depend on the scenario, the variant, the seed and the budget, but not on the number
// of workers or their speed: schedules are numbered before they run, and outcomes are processed in
// that order.
//
// A Player runs schedules one at a time in this process. A Pool runs them in several processes,
// because client-go uses math/rand's global source, which concurrent runs in one process would
// share. A Runner distributes schedules over either.
//
// Root-cause analysis is in sim/internal/finding/rootcause, and rendering in sim/internal/finding. The
// package does not depend on the command line.
package search
