// Package faults is the task that looks for schedules which make a scenario fail. Package sim/search is its public
// facade, and describes the phases of a search.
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
package faults
