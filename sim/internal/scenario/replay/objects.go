package replay

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

// ShowObjects runs one case, and writes objects to w as YAML. A selector is "KIND" or "KIND [NAMESPACE/]NAME", with "*" for any
// text. at is a time, the name of a timeline event, or "" for the end of the run.
func (r *PlanRunner) ShowObjects(w io.Writer, c *scenario.PlannedRun, selectors []string, at string) error {
	replayed := r.evaluate(context.Background(), c, c.Options(r.Seed))
	if replayed == nil {
		return context.Canceled
	}
	result := replayed.Run
	if result.Status != run.Judged {
		return fmt.Errorf("expected a run with a verdict, found one that is %s: %s", result.Status, result.Detail)
	}
	steps, instant, err := stepsUntil(result, at)
	if err != nil {
		return fmt.Errorf("--at: %w", err)
	}
	trace, s := *result.Trace, result.Story.Simulator()
	for _, selector := range selectors { // a pattern of kinds leaves out the hundreds of objects that every cluster has
		kind, _, _ := strings.Cut(strings.TrimSpace(selector), " ")
		for _, k := range expr.Called(kind, s.Catalog().Kinds) {
			trace.Given = append(simulator.BootstrapObjects(s.Resources(), k.Name), trace.Given...)
		}
	}
	state := stateAfter(&trace, steps)
	var documents []string
	for _, selector := range selectors {
		refs, err := state.find(selector, s.Catalog().Kinds, instant)
		if err != nil {
			return fmt.Errorf("--object %q: %w", selector, err)
		}
		for _, ref := range refs {
			o := state[ref]
			metadata := maps.Clone(jsonobj.Map(o.content, "metadata"))
			delete(metadata, "managedFields") // as kubectl does
			text, err := yaml.Marshal(jsonobj.WithKey(o.content, "metadata", metadata))
			if err != nil {
				return fmt.Errorf("%s: %w", ref, err)
			}
			heading := strings.Join(strings.Fields(fmt.Sprintf("# %s at %s, %s", ref, check.FormatTime(instant), o.origin)), " ")
			documents = append(documents, report.Printable(heading)+"\n"+string(text))
		}
	}
	_, err = io.WriteString(w, strings.Join(documents, "---\n"))
	return err
}

// stepsUntil returns how many steps a run has made at an instant, and the time of that instant.
func stepsUntil(r *run.Result, at string) (int, time.Duration, error) {
	steps := r.Trace.Steps
	if at == "" {
		return len(steps), r.Trace.End, nil
	}
	for _, e := range r.Events {
		if r.Story.Timeline[e.Index].Name == at && e.Step < len(steps) {
			return e.Step + 1, steps[e.Step].At, nil
		}
	}
	var names []string
	for _, e := range r.Story.Timeline {
		if e.Name != "" {
			names = append(names, e.Name)
		}
	}
	instant, err := time.ParseDuration(at)
	switch {
	case slices.Contains(names, at):
		return 0, 0, fmt.Errorf("the event %q never happened in this run: give a time instead", at)
	case err != nil:
		return 0, 0, fmt.Errorf("expected a time such as 5s or a named event of the timeline (%s), found %q", cmp.Or(strings.Join(names, ", "), "there is none"), at)
	case instant < 0 || instant > r.Trace.End:
		return 0, 0, fmt.Errorf("expected a time from 0s to the end of the run at %s, found %s", check.FormatTime(r.Trace.End), at)
	}
	return sort.Search(len(steps), func(i int) bool { return steps[i].At > instant }), instant, nil
}

// An objectState is an object at one instant.
type objectState struct {
	content map[string]any // nil if the object does not exist then
	origin  string         // says who wrote the content
	life    []string       // the creations and deletions of the whole run
}

// A clusterState has an entry for each object that exists at any time of a run.
type clusterState map[engine.Ref]objectState

// stateAfter returns the objects after a number of steps.
func stateAfter(t *engine.Trace, steps int) clusterState {
	state := clusterState{}
	apply := func(changes []engine.Change, at time.Duration, origin string, isPast bool) {
		for _, c := range changes {
			o := state[c.Ref]
			var content map[string]any
			if c.After == nil || c.Type == engine.Deleted {
				o.life = append(o.life, "deleted at "+check.FormatTime(at))
			} else if content = c.After.Content(); c.Type == engine.Added {
				o.life = append(o.life, "created at "+check.FormatTime(at))
			}
			if isPast {
				o.content, o.origin = content, origin
			}
			state[c.Ref] = o
		}
	}
	apply(t.Given, 0, "unchanged since the start", true)
	for i := range t.Steps {
		if s := &t.Steps[i]; len(s.Changes) > 0 {
			apply(s.Changes, s.At, "last written at "+check.FormatTime(s.At)+" by "+s.Point.Process, i < steps)
		}
	}
	return state
}

// find returns the existing objects that a selector names, in order. Finding none is an error.
func (s clusterState) find(selector string, catalog []expr.Kind, instant time.Duration) ([]engine.Ref, error) {
	kind, name, _ := strings.Cut(strings.TrimSpace(selector), " ")
	name = cmp.Or(strings.TrimSpace(name), "*")
	if kind == "" || strings.Contains(kind, "/") {
		return nil, fmt.Errorf("expected a kind and an optional name, such as %q", "Deployment default/shop")
	}
	called := expr.Called(kind, catalog)
	if len(called) == 0 { // expressions have names of their own
		called = slices.DeleteFunc(slices.Clone(catalog), func(k expr.Kind) bool { return !strings.EqualFold(kind, k.Func) && !strings.EqualFold(kind, k.Alias) })
	}
	var found []engine.Ref
	var kinds, others, lives []string
	for _, ref := range slices.SortedFunc(maps.Keys(s), func(a, b engine.Ref) int { return strings.Compare(a.String(), b.String()) }) {
		switch {
		case !wildcard.Match(strings.ToLower(kind), strings.ToLower(ref.Kind)) && !slices.ContainsFunc(called, func(k expr.Kind) bool { return k.Name == ref.Kind }):
			kinds = append(kinds, ref.Kind)
		case !wildcard.Match(name, ref.Key()) && !wildcard.Match(name, ref.Name):
			others = append(others, ref.Key())
		case s[ref].content == nil:
			lives = append(lives, ref.String()+" is "+firstFew(s[ref].life, ", "))
		default:
			found = append(found, ref)
		}
	}
	switch {
	case len(found) > 0:
		return found, nil
	case len(lives) > 0:
		return nil, fmt.Errorf("no such object at %s: %s; choose another instant with --at", check.FormatTime(instant), firstFew(lives, "; "))
	case nearest.Word(name, others) != "":
		return nil, nearest.Unknown("the run never has", name, others)
	case len(others) > 0:
		return nil, fmt.Errorf("the run never has %q: expected one of %s", name, firstFew(others, ", "))
	case len(called) > 0:
		return nil, fmt.Errorf("the run never has an object of the kind %s", called[0].Name)
	}
	return nil, nearest.Unknown("unknown kind", kind, slices.Compact(kinds))
}

func firstFew(items []string, separator string) string {
	const most = 8
	if len(items) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:most], separator), len(items)-most)
	}
	return strings.Join(items, separator)
}
