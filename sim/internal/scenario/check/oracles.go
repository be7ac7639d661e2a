package check

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// The names of the oracles. They appear in the IDs of findings, and must not change.
const (
	PathIndependent       = "path-independent"
	Recovers              = "recovers"
	Repairs               = "repairs"
	CleansUp              = "cleans-up"
	RestartChangesNothing = "restart-changes-nothing"
)

// An Oracle is a check that needs no specification: it compares the end of a run with further runs.
// A Monitor sees only one run, so it reports the check as untested, and simulator.Run evaluates it.
type Oracle struct {
	// Name is one of the names of the oracles.
	Name   string
	Ignore []Waiver
	// Strict makes the check fail also for a difference that only a name or a description excuses.
	Strict bool

	keyword string
}

var _ = []syntax.Word{
	addOracle(PathIndependent, "pathIndependent", "The end state must depend only on the final manifests, not on the way to them: it must equal "+
		"that of a run in which each object is created as it ends up. The check does not apply if the final manifests are invalid."),
	addOracle(Recovers, "recovers", "After a bad spec is corrected, the object must end like one that was always good, including its conditions "+
		"and the health of its pods."),
	addOracle(Repairs, "repairs", "After a child is deleted, or a pod or node is lost, the earlier state must come back. An edit of a child must "+
		"be reverted only if the controller reverts it at a restart or at other times."),
	addOracle(CleansUp, "cleansUp", "After an object or its namespace is deleted, its finalizers must go, no child may be created again, and "+
		"nothing that the controller created or changed for it may be left."),
	addOracle(RestartChangesNothing, "restartChangesNothing", "When the run has ended and the other checks are evaluated, the controllers restart. "+
		"That must not change the state. If it does, they had missed a wake-up."),
	addOracle("input-stays", "inputStays", "An explicit false, 0 or empty text in a spec must survive webhooks and the controller's own writes."),
	addOracle("leaves-others-alone", "leavesOthersAlone", "An object that the timeline only creates must end as it would without the "+
		"other objects of its kind. The controller must not apply the unchanged spec of another client's object."),
	addOracle("later-work-follows", "laterWorkFollows", "A Job that begins after an edit must be like that of a fresh object, a failed "+
		"Job must not end a schedule, and a claim must grow if its class allows that."),
	addOracle("status-is-true", "statusIsTrue", "Condition types must be unique, observedGeneration must catch up, and readiness and "+
		"counts must agree with the pods."),
	addOracle("admitted-works", "admittedWorks", "The controller must not fail for ever, unless a reference is missing or the status "+
		"refuses the spec."),
	addOracle("fields-have-effect", "fieldsHaveEffect", "The edits of a spec must change something, each value must land in its own "+
		"place, and every item of a list must count."),
	addOracle("zero-arrives", "zeroArrives", "An explicit 0 in a spec must reach the field of a child that other numbers reach."),
	addOracle("requests-are-valid", "requestsAreValid", "Without a fault, the API server must not reject a request of the controller as "+
		"invalid, unless a value of the user is the reason."),
	addOracle("finished-work-stays", "finishedWorkStays", "An object that has finished or failed must not create its finished child again."),
	addOracle("ticks-give-work", "ticksGiveWork", "A cron schedule must keep giving work after a number in the spec is edited, or the "+
		"status must say why it does not."),
	addOracle("referenced-values-arrive", "referencedValuesArrive", "A child that takes the other values of a referenced object must "+
		"not replace one of that object's lists with its own."),
	addOracle("respects-owners", "respectsOwners", "The controller must not delete or adopt an object whose controller is named "+
		"another-owner, or remove the finalizer example.com/another-controller."),
}

const optionsExample = `strict: true # optional
ignore: # optional
  - {kind: Secret, field: data.password, reason: generated once}`

func addOracle(name, keyword, about string) syntax.Word {
	return Words.Add(syntax.Word{
		Name: keyword, About: about, Example: "name: " + name + "\n" + keyword + ": true\n" + optionsExample,
		New: func() syntax.Part { return &Oracle{Name: name, keyword: keyword} },
	})
}

// Fields implements syntax.Part.
func (o *Oracle) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.True(o.keyword, "enables the check", new(bool)), Waivers(r, &o.Ignore),
		r.True("strict", "also fails for a difference that only a name or a description excuses, which try reports as doubtful", &o.Strict),
	}
}

// Traits implements Demand.
func (o *Oracle) Traits() Traits { return Traits{End: true} }

func (o *Oracle) watch(c *compiled) checkState {
	return atEnd{c, func(c *compiled, _ *Monitor, t *engine.Trace) Result {
		return c.untested(t.End, "not evaluated: the check needs further runs")
	}}
}

// Message joins lines into the message of a Result, and wraps long ones.
func Message(lines ...string) string { return joinLines(lines...) }
