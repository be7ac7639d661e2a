package check

import "github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"

// Names of the built-in checks, which apply to every run. They appear in JSON reports and in the
// IDs of causes, and must not change.
const (
	NoPanic = "no-panic"
	NoExit  = "no-exit"
	NoLeak  = "no-leak"
	HotLoop = "hot-loop"
	// Unserved fails if a controller requests a kind that the API server does not serve.
	Unserved = "unserved"
	// NoForbidden fails if RBAC denies a request of a controller.
	NoForbidden = "no-forbidden"

	ScheduleApplies = "schedule"
	TimelineHappens = "timeline"
	InformersApply  = "informer-clock"
	// ExpressionsFitSchemas fails for each part of an expression that the schema of a kind rules out.
	ExpressionsFitSchemas = "expression-schema"
)

// Owed lists the built-in checks of controllers. A scenario's verdicts may expect a variant to fail
// them.
var Owed = syntax.NewTable("built-in check",
	syntax.Word{Name: NoPanic, About: "No process panics, not even if controller-runtime or HandleCrash recovers the panic."},
	syntax.Word{Name: NoExit, About: "No process exits repeatedly or permanently. A process that exits is restarted as the kubelet would: at once, then after 10 s, 20 s, and so on."},
	syntax.Word{Name: NoLeak, About: "No process leaves goroutines running after the run."},
	syntax.Word{Name: HotLoop, About: "No controller is in a hot loop. Within one second, a process may repeat a request at most 300 times (900 times for a get of one object), " +
		"and the same limit applies to dequeuing a key without making a request. " +
		"A run may have at most 20,000 steps (60 per second for a long run) and 500,000 log lines and queue operations (100,000 in one second)."},
	syntax.Word{Name: Unserved, About: "No process requests a kind that the API server does not serve, and no informer has all of its lists and watches rejected. " +
		"Probing for a kind through discovery is allowed, unless the process then waits for it. Add a missing CRD with given.crds."},
	syntax.Word{Name: NoForbidden, About: "RBAC denies no request of a controller. This applies only if given.rbac enforces it. " +
		"A denied get, list or dry run is allowed as a probe for an optional feature, unless the process retries it, logs it as an error or exits."},
)

// Told lists the built-in checks that verify that the scenario ran as written. Verdicts cannot name
// them, because a run that fails one proves nothing.
var Told = syntax.NewTable("scenario sanity check",
	syntax.Word{Name: ScheduleApplies, About: "Every fault in the schedule takes effect."},
	syntax.Word{Name: TimelineHappens, About: "Every timeline event happens and succeeds."},
	syntax.Word{Name: InformersApply, About: "Every entry of informerDelays affects at least one watch event."},
	syntax.Word{Name: ExpressionsFitSchemas, About: "No expression names a field that the schema of its kind lacks, or compares values of different types. " +
		"To read a field that only some versions of a CRD have, wrap its parent in dyn(), as in dyn(widget(\"default/red\").status).shade."},
)
