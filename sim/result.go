package sim

import (
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
)

// A Result is the outcome of one run.
//
//   - Status says whether the run has a verdict, and Detail explains why not.
//   - Checks holds the result of each check. The method Failed names those that failed, Red reports
//     whether any did, and Surprise compares them with the verdict that the scenario expects.
//   - Trace records every step, and has the hash of the run.
//   - Advice and Remarks describe gaps in the scenario, Exits the processes that crashed, and Unapplied
//     the faults that had no effect.
//   - Violations holds the differences that oracles found, and NotCompared why some did not apply.
type Result = run.Result

// Status says whether a run produced a verdict, that is, pass or fail results for its checks.
type Status = run.Status

// The statuses of a run. Only a Judged run has a verdict.
const (
	Judged           = run.Judged
	Nondeterministic = run.Nondeterministic // two runs with the same inputs differ
	Hung             = run.Hung             // the processes stopped making progress
)

// Confirm compares two runs of the same scenario, variant and seed. It returns the first, marked
// Nondeterministic if they differ. If the second has no verdict, it returns the second.
func Confirm(first, second *Result) *Result { return run.Confirm(first, second) }

// Difference describes the first step at which two traces diverge.
func Difference(a, b *engine.Trace) string { return run.Difference(a, b) }

// An Exit describes a Process that Panicked, with the Value and Stack, or that exited on its own and did
// not recover.
type Exit = run.Exit

// A Denial is the first request of a Process that RBAC rejected for lack of one Permission.
type Denial = run.Denial

// Advice describes a gap in a scenario that matters even if every check passes, such as a host that no
// stub answers. Kind and Subject identify the gap, the Stub method returns the configuration that fills
// it, and Problem, Snippet and Text render it.
type Advice = run.Advice

// An AdviceKind identifies the gap that an Advice is about.
type AdviceKind = run.AdviceKind

// The kinds of Advice.
const (
	UnansweredHost      = run.UnansweredHost      // no stub answers requests to a host
	UnsupportedProtocol = run.UnsupportedProtocol // a host is used with a protocol that cannot be stubbed
	UnansweredExec      = run.UnansweredExec      // no stub answers a command in a pod
	UnansweredLog       = run.UnansweredLog       // no stub provides a container's log
	SkippedWebhooks     = run.SkippedWebhooks     // no process serves some webhooks
	IgnoredSetting      = run.IgnoredSetting      // a setting configures a fake that a real program replaces
	ToleratedDenial     = run.ToleratedDenial     // RBAC denied a read, and the process went on without it
	UnusedRBAC          = run.UnusedRBAC          // RBAC is enforced, but no request had a ServiceAccount
	BrokenApplication   = run.BrokenApplication   // the fake of an application panicked, blocked or replied too much
)

// A Route is an HTTP, gRPC, SQL or Redis request that no stub answered, as an Advice lists it: a
// Keyword such as "get", and a Target such as a path.
type Route = run.Route

// AddSystems is the phrase in Result.Remarks that says where to put a stub.
const AddSystems = run.AddSystems
