package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A damage is the first thing that goes wrong in a failing run, from which the rest follows. The fault often hits other code,
// which is rightly late or rightly returns an error.
type damage struct {
	// blamed identifies the mistake, whichever fault has led to it.
	blamed races.BlamedCode
	// cause is the line to mark, and sides replace those of the fault. Either may be empty, which leaves the fault's.
	cause wire.StackLine
	sides []races.RaceSide
	// evidence and culprit may be empty.
	evidence, culprit string
}

// damages are tried in this order. Each looks only at runs that the classification has made, and returns nil if it finds nothing.
var damages = []func(*analysis.FailureAnalysis, *races.Race) *damage{findLostUpdate, findStuckRetry, findDuplicate, findMissedWakeUp}

// firstDamage returns nil if the runs show none. A kind of fault that names its own cause still knows nothing of a read at start-up.
func firstDamage(a *analysis.FailureAnalysis, r *races.Race) *damage {
	if d := findLostDeletion(a); d != nil {
		return d
	}
	if kinds.Of(a.Schedule).NamesCause() || len(a.Operations()) == 0 || !a.GetsFurther(a.TestIn(a.Reference())) {
		return nil
	}
	for _, find := range damages {
		if d := find(a, r); d != nil {
			return d
		}
	}
	return nil
}

// nameDamage gives a race the cause and the ID of its first damage, if the runs show one. The ID of the fault still matches.
func nameDamage(a *analysis.FailureAnalysis, r *races.Race) {
	d := firstDamage(a, r)
	if d == nil {
		return
	}
	d.blamed.IsController = true
	r.Supersede(races.Identify(a.Suite(), r, d.blamed))
	r.Cause = cmp.Or(d.cause, r.Cause)
	if d.sides != nil {
		r.Sides = d.sides
	}
	if d.evidence != "" {
		r.Evidence = append(r.Evidence, d.evidence)
	}
	if d.culprit != "" {
		r.Culprits = []string{d.culprit}
	}
}

// findLostDeletion blames the read at start-up, whose result nothing corrects.
func findLostDeletion(a *analysis.FailureAnalysis) *damage {
	lost := classify.LostDeletionOf(a)
	if lost == nil {
		return nil
	}
	sides := slices.Concat(a.SidesOf(lost.Read), a.SidesOf(lost.Deletion))
	start := races.RaceSide{Text: runquery.ControllerNamed(lost.Queue) + " starts, so none of its event handlers sees that deletion"}
	blamed := races.BlamedCode{Lines: lost.Read.Stack[:1], Detail: "lost deletion of " + lost.Deletion.Object.Kind}
	return &damage{blamed: blamed, cause: lost.Read.Stack[0], sides: append(sides, start), culprit: "read at start-up at " + lost.Read.Stack[0].String()}
}

// findLostUpdate blames the write that undoes another one. A precondition there cures the failure, whatever was stale.
func findLostUpdate(a *analysis.FailureAnalysis, _ *races.Race) *damage {
	lost := runquery.LostUpdateIn(a.ScenarioIn(a.Result), a.ScenarioIn(a.Reference()))
	if lost == nil || len(lost.Write.Stack) == 0 {
		return nil
	}
	lines := suite.LineAndCaller(lost.Write.Stack)
	return &damage{
		blamed: races.BlamedCode{Lines: lines, Detail: "lost update"}, cause: lines[0], sides: a.SidesOf(lost.Undone, lost.Seen, lost.Write),
		evidence: fmt.Sprintf("the last of those writes undoes the first one's change of %s, which its reconcile has not seen, so let it name the resource version", lost.Field),
		culprit:  fmt.Sprint("lost update at ", lines),
	}
}

// findDuplicate blames the create of one object too many, and marks the read from a cache that has led to it.
func findDuplicate(a *analysis.FailureAnalysis, r *races.Race) *damage {
	run := a.Operations()
	create := runquery.DuplicateCreate(a.ScenarioIn(a.Result), a.ScenarioIn(a.Reference()))
	if create == nil {
		return nil
	}
	d := &damage{blamed: races.BlameForDuplicate(create), evidence: "once too often, " + runquery.SideOf(run, create).String()}
	check := runquery.Last(run[:slices.Index(run, create)], func(o *suite.Operation) bool {
		return o.Worker == create.Worker && !o.IsWrite() && o.Object.Kind == create.Object.Kind && len(o.Stack) > 0
	})
	if check != nil && check.Point.Verb == suite.VerbRead && check.Stack[0] != r.Cause {
		d.cause = check.Stack[0]
		d.sides = a.SidesOf(check, create)
	}
	return d
}

// findMissedWakeUp blames the controller that repairs the state when its key is enqueued again, at the read that has missed a
// change. It finds nothing if the race blames that controller already, or if a map function has dropped the key.
func findMissedWakeUp(a *analysis.FailureAnalysis, r *races.Race) *damage {
	run := a.Operations()
	if read, _ := staleHandlerRead(run); read != nil {
		return nil
	}
	isBlamed := func(repair *suite.Operation) bool {
		return slices.ContainsFunc(run, func(o *suite.Operation) bool {
			hasCause := !o.IsWrite() && len(o.Stack) > 0 && o.Stack[0] == r.Cause
			isAtFault := hasCause || suite.IsError(o.Fault)
			return o.Worker == repair.Worker && isAtFault
		})
	}
	for _, repair := range slices.CompactFunc(slices.Clone(a.RepairingWrites), haveOneWorker) {
		if isBlamed(repair) {
			return nil
		}
		read, change := runquery.UnheededChange(run, repair.Worker)
		if read == nil {
			continue
		}
		return &damage{
			blamed: races.BlameFor(read), cause: read.Stack[0], sides: slices.Concat(a.SidesOf(read), a.SidesOf(change)),
			evidence: fmt.Sprintf("%s does not look at %s again after that change, so check its watch of that kind and its event filters",
				runquery.SenderOf(read), runquery.ObjectOf(change)),
		}
	}
	return nil
}

func haveOneWorker(a, b *suite.Operation) bool { return a.Worker == b.Worker }
