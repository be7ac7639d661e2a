// Package faults is the task that looks for schedules which make a scenario fail.
//
// Drive is the one driver of a search: every command fills in a Query, and receives the findings and the report.
//
// A Player knows the scenario's run without faults, and derives schedules from that run. A Search asks the loop for
// the runs of those schedules. Workers reduce each run to a ScheduleOutcome, which is small enough for a journal and for the
// pipe from another process. The Search then analyses each failure that has a new cause: it shrinks the schedule,
// removes needless events from the scenario, and compares the run with the nearest one that passes. Package finding
// makes a finding of that evidence.
//
// The searches of try begin with a sweep, which reaches every place that writes in a few runs: see Course.
//
// # The phases of a search
//
// A Search starts with the run without faults. Next come batches of faults of
// one type, such as a relist at every deletion, delaying every event of one watch or failing every first write, which show
// quickly whether any of them matters. For an author's scenario, they take turns with the schedules of package predict. It then goes from small schedules to large ones: each single
// fault, watches that stall for minutes, writes that keep failing, outages of external systems, pairs of faults, PCT schedules and random schedules. The
// coverage of the single faults selects the first pairs: see Lead.
//
// Some single faults would only repeat what another does: the delay of an event that nothing reads in the
// meantime, a lost response to a write that changes nothing, or a crash in the same state as an earlier
// crash. These rules cannot see a controller's memory, such as a retry counter, so no fault is ruled out.
// Redundant faults come last among the single faults and are not paired, and random schedules still draw them.
//
// The findings depend on the scenario, the variant, the seed and the budget, but not on the number
// of workers or their speed: schedules are numbered before they run, and outcomes are processed in
// that order. Only a search without a budget has a memory, which changes the order: see remembered.
//
// A Player runs schedules one at a time in this process. A Pool runs them in several processes,
// because client-go uses math/rand's global source, which concurrent runs in one process would
// share. A WorkerSet distributes schedules over either.
//
// # Limits of the faults
//
//   - A timeline event with a fixed time keeps its place in the order of the events: see userOrder.
//   - A stall is combined with no other fault, and a search with Options.Longest has none.
//   - A search never injects a 401. It injects a 409 only through concurrentWrite, because a controller may rightly
//     wait for the watch event that follows a real conflict. It injects no bare 422 either.
//   - concurrentWrite changes only the resourceVersion, so a search does not find code that overwrites another client's
//     change.
//   - throttle affects only one request, and a search tries only outages of 5 s for the API server, and of 10 s for an
//     external system.
//   - During a systemOutage, connections are refused and never hang. Faked functions belong to no system, so they keep
//     answering.
//   - A controller can lose its Lease only in a scenario with leaderElection. Elections on other kinds of lock are not
//     recognized.
//   - Stale lists need the setting kube-apiserver.replicas: 2. A controller that uses streamed lists never restarts on
//     stale state.
//   - If a stale list makes the controller delete and recreate an object, the final state is right and no check fails.
package faults
