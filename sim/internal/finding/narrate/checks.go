package narrate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// crash describes a panic or an exit.
func (f *FailingRun) crash() (a render.Account) {
	panicked := f.Check.Name == check.NoPanic
	if i := slices.IndexFunc(f.Run.Exits, func(e run.Exit) bool { return e.Panicked == panicked }); i >= 0 {
		e := f.Run.Exits[i]
		if e.Value == "" {
			return render.Account{Title: actor(f.Run.Scenario, e.Process) + " exits" + f.after()}
		}
		return render.Account{Title: actor(f.Run.Scenario, e.Process) + " panics" + f.after(), Effect: append([]string{"panic: " + e.Value}, panicStack(e.Stack, f.Mark)...)}
	}
	if recovered := f.Run.Trace.Recovered; panicked && len(recovered) > 0 {
		a.Title = actor(f.Run.Scenario, recovered[0].Process) + " panics" + f.after()
		a.Effect = []string{"panic: " + recovered[0].Text, "a library recovers the panic, but the work is not done"}
	}
	return a
}

// after returns the scenario's last change as a clause that starts with " after", or "".
func (f *FailingRun) after() string {
	if i := f.lastUserStep(); i < 0 || f.Run.Trace.Steps[i].At > f.Check.At {
		return ""
	}
	return " after " + f.lastEvent("")
}

// denial describes the first request that RBAC denies.
func (f *FailingRun) denial() render.Account {
	i := slices.IndexFunc(f.Run.Denials, func(d run.Denial) bool { return !d.Tolerated })
	if i < 0 {
		return render.Account{}
	}
	d := &f.Run.Denials[i]
	role := "a ClusterRole"
	if d.Namespace != "" {
		role = "a role that applies in namespace " + d.Namespace
	}
	return render.Account{
		Title:   fmt.Sprintf("%s lacks the permission to %s", actor(f.Run.Scenario, d.Process), d.Permission),
		Effect:  []string{action(f.Run.Scenario, &engine.Step{Point: d.Point}) + " fails with 403 Forbidden"},
		Conduct: d.Causes,
		Remedy:  "add " + d.Permission.Rule() + " to " + role,
	}
}

// duplicate describes the create that exceeds a bound on the number of objects.
func (f *FailingRun) duplicate() render.Account {
	i := f.lastStep(func(s *engine.Step) bool { return s.Point == f.Check.After && changes(s) && s.Changes[0].After != nil })
	if i < 0 {
		return render.Account{}
	}
	made := f.Run.Trace.Steps[i].Changes[0]
	owner := ownerOf(made.After)
	var names []string
	for ref, r := range f.objects(i + 1) {
		if ref.Kind == made.Ref.Kind && ref.Namespace == made.Ref.Namespace && ownerOf(r) == owner && metadata(r).GetDeletionTimestamp() == nil {
			names = append(names, ref.Name)
		}
	}
	slices.Sort(names)
	kind := state.BareKind(made.Ref.Kind)
	a := render.Account{Title: actor(f.Run.Scenario, f.Check.After.Process) + " creates one " + kind + " too many"}
	a.Effect = []string{fmt.Sprintf("%s is created as number %d of its kind", nameOf(made.Ref), len(names))}
	if owner != "" {
		a.Title = owner + " gets one " + kind + " too many"
		a.Effect = []string{fmt.Sprintf("%s owns %s at once: %s", owner, render.Plural(len(names), kind+" object"), enumerate(names))}
	}
	// The create that exceeds the bound may be needed, and only come last. A generated name is the likelier duplicate.
	for j, s := range slices.Backward(f.Run.Trace.Steps[:i+1]) {
		if len(s.Changes) > 0 && s.Point.Process == f.Check.After.Process && s.Changes[0].Type == engine.Added && s.Changes[0].Ref.Kind == made.Ref.Kind &&
			metadata(s.Changes[0].After).GetGenerateName() != "" && f.unseenTwin(j) != nil {
			i, made = j, s.Changes[0]
			break
		}
	}
	a.Conduct = f.unseenTwin(i)
	if metadata(made.After).GetGenerateName() != "" {
		a.Remedy = "use a fixed name instead of generateName, so that a second create fails"
	}
	return a
}

// unseenTwin explains a duplicate that the given step creates. It looks for an earlier object with the same
// kind and generateName that the process had created, but not yet received from its watch. The result is
// nil if there is no such object.
func (f *FailingRun) unseenTwin(step int) []string {
	steps := f.Run.Trace.Steps
	process, made := steps[step].Point.Process, steps[step].Changes[0]
	seen, watched := map[string]bool{}, false
	for _, s := range steps[:step] {
		if p := s.Point; p.Process == process && p.Kind == made.Ref.Kind {
			seen[p.Object] = seen[p.Object] || p.Verb == engine.VerbDeliver && s.At <= steps[step].Raised
			watched = watched || p.Verb == "watch"
		}
	}
	for _, s := range slices.Backward(steps[:step]) {
		if s.Point.Process != process || len(s.Changes) == 0 || s.Changes[0].Type != engine.Added {
			continue
		}
		if c := s.Changes[0]; watched && c.Ref.Kind == made.Ref.Kind && !seen[c.Ref.Key()] && metadata(c.After).GetGenerateName() == metadata(made.After).GetGenerateName() {
			return []string{fmt.Sprintf("%s creates %s while its cache still lacks %s", actor(f.Run.Scenario, process), made.Ref.Name, c.Ref.Name)}
		}
	}
	return nil
}

func metadata(r engine.Revision) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: r.Content()}
}

// ownerOf names the first owner of an object, or returns "".
func ownerOf(r engine.Revision) string {
	for _, owner := range metadata(r).GetOwnerReferences() {
		return owner.Kind + " " + owner.Name
	}
	return ""
}

// stuckDeletion describes the objects that finalizers keep at the end of the run.
func (f *FailingRun) stuckDeletion() (a render.Account) {
	objects := f.objects(len(f.Run.Trace.Steps))
	for _, ref := range slices.SortedFunc(maps.Keys(objects), func(a, b engine.Ref) int { return cmp.Compare(a.String(), b.String()) }) {
		if m := metadata(objects[ref]); m.GetDeletionTimestamp() != nil && len(m.GetFinalizers()) > 0 {
			a.Effect = append(a.Effect, nameOf(ref)+" keeps the finalizer "+enumerate(m.GetFinalizers()))
			if a.Title == "" {
				a.Title = "the deletion of " + nameOf(ref) + " never finishes"
				a.Conduct, a.Remedy = f.reaction(oracle.Difference{Object: ref, Change: oracle.Stuck})
			}
		}
	}
	return a
}

// growth describes an operator that keeps creating objects.
func (f *FailingRun) growth() (a render.Account) {
	if i := f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && changes(s) && s.Changes[0].Type == engine.Added
	}); i >= 0 {
		s := &f.Run.Trace.Steps[i]
		a.Title = actor(f.Run.Scenario, s.Point.Process) + " never stops creating " + state.BareKind(s.Changes[0].Ref.Kind) + " objects"
		a.Effect = []string{"the objects pile up until the run ends; the last one is " + nameOf(s.Changes[0].Ref)}
	}
	return a
}

// writeLoop describes an operator that keeps changing an object.
func (f *FailingRun) writeLoop() (a render.Account) {
	if s := f.mostFrequent(changes); s != nil {
		a.Title = actor(f.Run.Scenario, s.Point.Process) + " never stops " + action(f.Run.Scenario, s)
		a.Effect = []string{nameOf(s.Changes[0].Ref) + " keeps changing until the run ends, although the user changes nothing"}
		if fields := changedFields(s.Changes[0]); len(fields) > 0 {
			a.Conduct = []string{"each of these writes changes " + enumerate(fields) + ", which starts another reconcile"}
			a.Remedy = "write only if the value differs, and compute it the same way each time"
		}
	}
	return a
}

// hotLoop describes an operator that repeats its work without a pause.
func (f *FailingRun) hotLoop() render.Account {
	a := f.writeLoop()
	s := cmp.Or(f.mostFrequent(changes), f.mostFrequent(func(s *engine.Step) bool { return gerunds[s.Point.Verb] != "" }))
	// A loop may repeat several requests. The account is about the one whose line is marked.
	if marked := f.mostFrequent(f.Mark.IsAbout); marked != nil && f.Mark.Act == cause.Repeats && (s == nil || !f.Mark.IsAbout(s)) {
		a, s = render.Account{}, marked
	}
	a.Title = f.operator() + " is in a hot loop"
	if s != nil {
		a.Title += ", " + action(f.Run.Scenario, s)
		count := 0
		for i := range f.Run.Trace.Steps {
			if f.Run.Trace.Steps[i].Point.Name() == s.Point.Name() {
				count++
			}
		}
		a.Effect = []string{fmt.Sprintf("that request is sent %d times, until the run is stopped", count)}
	}
	return a
}

// minRetries is how often a request must repeat to count as a loop.
const minRetries = 3

// recentSteps is how many of the last steps show what a loop repeats.
const recentSteps = 200

// mostFrequent returns the last instance of the step that the operator repeats most at the end of the run,
// among those that satisfy is. It returns nil if none repeats.
func (f *FailingRun) mostFrequent(is func(*engine.Step) bool) (most *engine.Step) {
	steps := f.Run.Trace.Steps
	counts := map[string]int{}
	for i := max(len(steps)-recentSteps, 0); i < len(steps); i++ {
		if s := &steps[i]; f.isTested(s.Point.Process) && is(s) {
			name := s.Point.Name()
			counts[name]++
			if counts[name] >= minRetries && (most == nil || counts[name] >= counts[most.Point.Name()]) {
				most = s
			}
		}
	}
	return most
}
