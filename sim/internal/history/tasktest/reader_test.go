package tasktest_test

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// A reaction is what a reader does about an object of some kind.
type reaction int

const (
	uses         reaction = iota // it runs further code, and more if the object is ready
	disregards                   // it runs no further code
	complains                    // it runs further code, and keeps logging an error
	prunes                       // it deletes the object, which an oracle reports
	clings                       // like uses, but the deletion of the Shop hangs after that of the object
	copies                       // like uses, and it writes a child after each action
	rejects                      // its webhook rejects every candidate
	rejectsFirst                 // its webhook rejects the first candidate, and it uses the second
)

// A reader is a scripted operator that follows references from the Shop to objects of other kinds. It looks for one object
// of each kind.
type reader struct {
	// refers returns the kinds that an object of a kind refers to.
	refers    func(kind string) []string
	reactions map[string]reaction
	// exclusive makes it log an error if it finds more than one of the objects that an object refers to.
	exclusive bool
	// insists makes it log an error about each reference that it cannot follow.
	insists bool
	// guesses reports that nothing of the user gives it the names that it looks for.
	guesses bool
	// varies gives the objects fields and statuses to vary, and makes their reads lists.
	varies bool
	// selects lets the objects leave a selector.
	selects bool
	// awaits makes it follow the references of an object only once that object is ready.
	awaits bool
}

// readerOf returns an operator for which only the Shop refers to other kinds.
func readerOf(kinds ...string) reader {
	return reader{reactions: map[string]reaction{}, refers: func(kind string) []string {
		if kind == shop.Kind {
			return kinds
		}
		return nil
	}}
}

func inputRef(kind string) engine.Ref { return refOf(kind, "input") }

func refOfManifest(manifest map[string]any) engine.Ref {
	return refOf(jsonobj.KindOf(manifest), jsonobj.String(manifest, "metadata", "name"))
}

func readerTarget() action.Target {
	return action.Target{
		Manifest: object(shop, "spec", map[string]any{}), Resource: "shops.example.com", Processes: []string{operator},
		Created: 30 * time.Second, Settled: 2 * time.Minute,
	}
}

// A readerRun is one run of a reader.
type readerRun struct {
	reader
	*looptest.ScriptedRun
	// errors are those of the latest reconcile.
	errors []string
	// hangs reports that the Shop cannot be deleted any more, and rejected that an event has not happened.
	hangs, rejected bool
	wrong           []state.Difference
}

func (op reader) script(run *looptest.ScriptedRun) {
	r, h := &readerRun{reader: op, ScriptedRun: run}, run.Case.History
	target := readerTarget()
	script := h.Script(&target)
	for _, supply := range h.Supplies {
		r.create(supply)
	}
	r.WaitUntil(target.Created)
	r.Write(engine.User, "create", shop, script.Initial)
	r.reconcile()
	for i, step := range h.Steps {
		r.WaitUntil(script.Starts[i])
		r.perform(step.Action)
		r.reconcile()
	}
	r.WaitUntil(script.Until)
	for _, text := range r.errors {
		r.LogError(operator, text)
	}
	if r.Check(check.TimelineHappens, !r.rejected); r.rejected { // no reference run has the same end
		r.wrong = append(r.wrong, state.Difference{Object: refOf("ConfigMap", "shop"), Change: oracle.Missing})
	}
	r.Judge(cmp.Or(h.Oracle, oracle.CleansUp), r.wrong...)
	r.Result.Blocks = slices.Compact(slices.Sorted(slices.Values(r.Result.Blocks)))
}

func (r *readerRun) create(supply action.SuppliedObject) {
	reaction := r.reactions[jsonobj.KindOf(supply.Manifest)]
	if reaction == rejects || reaction == rejectsFirst && supply.Note == "" {
		r.rejected = true
		return
	}
	r.Write(engine.User, "create", refOfManifest(supply.Manifest), delta.Apply(supply.Manifest, supply.Changes...))
}

// perform makes those changes of an action that matter to a reader.
func (r *readerRun) perform(act action.Action) {
	switch act := act.(type) {
	case action.Arrive:
		r.create(act.Supply)
	case action.SetStatus:
		r.Write(engine.User, "patch", refOfManifest(act.Input.Manifest), jsonobj.WithKey(act.Input.Manifest, "status", act.Status.Fields))
	case action.HoldInput:
		r.perform(action.DeleteInput{Input: act.Input})
	case action.DeleteInput:
		if act.Restored {
			return
		}
		ref := refOfManifest(act.Input.Manifest)
		if r.Content(ref) == nil {
			r.rejected = true
			return
		}
		r.hangs = r.hangs || r.reactions[ref.Kind] == clings
		r.Write(engine.User, "delete", ref, nil)
	case action.Delete:
		if r.hangs {
			r.wrong = append(r.wrong, state.Difference{Object: shop, Change: oracle.Stuck})
		}
	}
}

func (r *readerRun) reconcile() {
	r.errors = nil
	r.reach(shop.Kind)
	seen := map[string]bool{shop.Kind: true}
	for queue := []string{shop.Kind}; len(queue) > 0; queue = queue[1:] {
		found := 0
		for _, kind := range r.refers(queue[0]) {
			if seen[kind] {
				continue
			}
			seen[kind] = true
			if content := r.Get(operator, inputRef(kind)); content != nil {
				if found++; !r.awaits || jsonobj.Bool(content, "status", "ready") {
					queue = append(queue, kind)
				}
				r.react(kind, content)
			} else if r.insists && queue[0] != shop.Kind {
				r.errors = append(r.errors, "a reference leads nowhere")
			}
		}
		if r.exclusive && found > 1 {
			r.errors = append(r.errors, "the references conflict")
		}
	}
}

func (r *readerRun) react(kind string, content map[string]any) {
	switch r.reactions[kind] {
	case disregards:
		return
	case complains:
		r.errors = append(r.errors, "cannot use the "+kind)
	case copies:
		child := refOf("ConfigMap", "copy")
		r.Write(operator, "patch", child, object(child, "data", map[string]any{}))
	case prunes:
		r.Write(operator, "delete", inputRef(kind), nil)
		if r.Case.History.Oracle == "" { // the oracles of the variations do not look for such a deletion
			r.wrong = append(r.wrong, state.Difference{Object: inputRef(kind), Change: oracle.Missing})
		}
	}
	if r.reach(kind); jsonobj.Bool(content, "status", "ready") {
		r.reach("a ready " + kind)
	}
}

// reach records that the block of code with some name has run.
func (r *readerRun) reach(name string) {
	hash := fnv.New64a()
	hash.Write([]byte(name))
	r.Result.Blocks = append(r.Result.Blocks, hash.Sum64())
}

// surroundings implements generate.Surroundings for a reader.
type surroundings struct {
	reader
	// joined describes the worlds of the corpus. The corpus asks for the inputs of a world once, when the world joins.
	joined []string
}

func (*surroundings) Names(*run.Result) map[string]bool { return nil }

func (*surroundings) Contents(*action.Script, *run.Result) []action.Offer { return nil }

func (s *surroundings) Inputs(script *action.Script, run *run.Result) (all []action.Input) {
	end := state.NewLedger(run.Trace, []string{operator}).End()
	var kinds []string
	for _, manifest := range script.Accompanying() {
		if kinds = append(kinds, jsonobj.KindOf(manifest)); end.Content(refOfManifest(manifest)) != nil {
			all = append(all, action.Input{Manifest: manifest, Listed: s.varies})
		}
	}
	s.joined = append(s.joined, strings.Join(kinds, " "))
	return all
}

// Needs gives each get that has found nothing two candidates, of which the second has a note.
func (s *surroundings) Needs(run *run.Result) (all []action.Offer) {
	for i := range run.Trace.Steps {
		step := &run.Trace.Steps[i]
		if step.Status() != http.StatusNotFound {
			continue
		}
		all = append(all, action.Offer{Key: step.Point.Kind, IsList: s.varies, MayBeOwn: s.guesses, Candidates: func() []action.SuppliedObject {
			manifest := jsonobj.WithKey(object(inputRef(step.Point.Kind), "spec", map[string]any{}), "apiVersion", "other.example/v1")
			return []action.SuppliedObject{{Manifest: manifest}, {Manifest: manifest, Note: "as the second candidate"}}
		}})
	}
	return all
}

func (s *surroundings) Changes(action.Input) (generated, decisive []delta.FieldChange) {
	if !s.varies {
		return nil, nil
	}
	return []delta.FieldChange{{Path: delta.PathOf("spec", "size"), Value: "large"}}, []delta.FieldChange{{Path: delta.PathOf("spec", "paused"), Value: true}}
}

func (s *surroundings) Statuses(action.Input) []action.InputStatus {
	if !s.varies {
		return nil
	}
	unready := action.InputStatus{Name: "unready", Fields: map[string]any{"ready": false}}
	return []action.InputStatus{{Name: "ready", Fields: map[string]any{"ready": true}, Regress: &unready}}
}

func (*surroundings) Results(action.Input) action.Results { return action.Results{} }

func (*surroundings) Departures(action.Input) []action.Departure { return nil }

func (*surroundings) Resized(action.Input, []delta.FieldChanges) []action.Departure { return nil }

func (s *surroundings) Relabellings(script *action.Script, _ *run.Result) (all []action.Departure) {
	for _, manifest := range script.Accompanying() {
		if s.selects {
			skip := delta.FieldChange{Path: delta.PathOf("metadata", "labels", "skip"), Value: "true"}
			all = append(all, action.Departure{Input: action.Input{Manifest: manifest, Listed: true}, State: action.Unselected, Changes: []delta.FieldChange{skip}})
		}
	}
	return all
}

// A worldSearch is a finished campaign for a reader.
type worldSearch struct {
	*campaign
	*surroundings
}

func (op reader) search(t *testing.T, jobs int) worldSearch {
	t.Helper()
	s := worldSearch{&campaign{world: &looptest.ScriptedWorld{Inputs: "the Shop", Script: op.script}}, &surroundings{reader: op}}
	s.subject = s.Add(&action.Subject{Target: readerTarget()}, s.world)
	s.subject.Surroundings = s.surroundings
	if looptest.Do(t, jobs, s.upTo(ample)); !s.subject.Finished() {
		t.Fatal("the campaign has left histories out")
	}
	return s
}

// candidates returns the kinds that each run of a candidate supplies, in the order of the runs.
func (s worldSearch) candidates() (all []string) {
	for _, h := range s.received {
		if len(h.Supplies) == 0 || len(h.Steps) > 0 || h.Oracle != "" {
			continue
		}
		var kinds []string
		for _, supply := range h.Supplies {
			kinds = append(kinds, jsonobj.KindOf(supply.Manifest))
		}
		all = append(all, strings.Join(kinds, " "))
	}
	return all
}

// historiesWith returns the oracle and the name of each history that does something with an object of a kind.
func (s worldSearch) historiesWith(kind string) (all []string) {
	for _, h := range s.received {
		script := h.Script(&s.subject.Target)
		if slices.ContainsFunc(script.Varied, func(v action.Variation) bool { return v.Input == inputRef(kind).String() }) {
			all = append(all, strings.TrimSpace(fmt.Sprint(script.Name, " ", h.Oracle)))
		}
	}
	return all
}
