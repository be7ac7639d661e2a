package specs

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// byOperator reports whether the operator's code makes a request, even if a test has called Reconcile itself.
func (c *comparison) byOperator(o *suite.Operation) bool {
	return !o.ByTest() || slices.ContainsFunc(o.Stack, func(f wire.Frame) bool {
		return !c.module.servesTests(f.File) && (c.code.Programs[changed.Head].HasFile(f.File) || c.code.Programs[changed.Base].HasFile(f.File))
	})
}

// traceOf returns the trace of one of a run's clusters as a scenario would have it: the test's writes are the user's. The objects
// that the tests create get the names that they have in the reference run, because suites draw names at random.
func (c *comparison) traceOf(r, reference *run, cluster *engine.Trace) *engine.Trace {
	if r.traces[cluster] != nil {
		return r.traces[cluster]
	}
	ofOperator := map[engine.Point]bool{}
	for _, part := range r.Tests {
		for _, o := range part.Operations {
			if o.Cluster == cluster {
				ofOperator[o.Step] = c.byOperator(o)
			}
		}
	}
	made := *cluster
	made.Steps, made.Notes = slices.Clone(made.Steps), slices.Clone(made.Notes)
	for i := range made.Steps {
		if p := &made.Steps[i].Point; ofOperator[*p] {
			p.Process = wire.ActorController
		} else if p.Process == wire.ActorTest && engine.IsWrite(p.Verb) {
			p.Process = engine.User
		}
	}
	if names := newRenamer(c.creations(r), c.creations(reference)); names != nil {
		names.trace(&made)
	}
	if r.traces == nil {
		r.traces = map[*engine.Trace]*engine.Trace{}
	}
	r.traces[cluster] = &made
	return &made
}

// creations returns the names of the objects that each test has created, by test and kind. The set-up before the first test
// of a cluster counts for that test.
func (c *comparison) creations(r *run) map[string][]string {
	names, seen := map[string][]string{}, map[*engine.Trace]bool{nil: true}
	for _, part := range r.Tests {
		add := func(changes []engine.Change) {
			if len(changes) > 0 && changes[0].Type == engine.Added && changes[0].Ref.Kind != "CustomResourceDefinition" {
				key := part.Name + " " + changes[0].Ref.Kind
				names[key] = append(names[key], changes[0].Ref.Name)
			}
		}
		if cluster := clusterOf(part); !seen[cluster] {
			seen[cluster] = true
			for _, step := range cluster.Steps {
				if step.At <= part.Start && step.Point.Process == wire.ActorTest {
					add(step.Changes)
				}
			}
		}
		for _, o := range part.Operations {
			if o.IsWrite() && !c.byOperator(o) {
				add(o.Changes)
			}
		}
	}
	return names
}

// A renamer replaces names wherever they occur, as in the name of a child or in a label.
type renamer struct{ *strings.Replacer }

// newRenamer pairs the names that only one of two runs has, in the order of their creation. It returns nil if there are none.
func newRenamer(own, reference map[string][]string) *renamer {
	to := map[string]string{}
	only := func(names, others []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
	}
	for _, key := range slices.Sorted(maps.Keys(own)) {
		ours, theirs := only(own[key], reference[key]), only(reference[key], own[key])
		for i := range min(len(ours), len(theirs)) {
			to[ours[i]] = theirs[i]
		}
	}
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(to))) { // a name precedes its prefixes
		pairs = append(pairs, name, to[name])
	}
	if pairs == nil {
		return nil
	}
	return &renamer{strings.NewReplacer(pairs...)}
}

func (n *renamer) trace(t *engine.Trace) {
	for i := range t.Steps {
		step := &t.Steps[i]
		step.Point.Object, step.Changes = n.Replace(step.Point.Object), slices.Clone(step.Changes)
		for k := range step.Changes {
			c := &step.Changes[k]
			c.Ref.Namespace, c.Ref.Name = n.Replace(c.Ref.Namespace), n.Replace(c.Ref.Name)
			c.Before, c.After = n.revision(c.Ref, c.Before), n.revision(c.Ref, c.After)
		}
	}
	for i := range t.Notes {
		t.Notes[i].Key = n.Replace(t.Notes[i].Key)
	}
}

func (n *renamer) revision(ref engine.Ref, r engine.Revision) engine.Revision {
	if r == nil || ref.Kind == "CustomResourceDefinition" {
		return r
	}
	return &renamed{r, ref, sync.OnceValue(func() map[string]any { return n.value(r.Content()).(map[string]any) })}
}

func (n *renamer) value(v any) any {
	switch v := v.(type) {
	case string:
		return n.Replace(v)
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = n.value(item)
		}
		return items
	case map[string]any:
		fields := make(map[string]any, len(v))
		for name, field := range v {
			fields[n.Replace(name)] = n.value(field)
		}
		return fields
	}
	return v
}

type renamed struct {
	engine.Revision
	ref     engine.Ref
	content func() map[string]any
}

func (r *renamed) Ref() engine.Ref         { return r.ref }
func (r *renamed) Content() map[string]any { return r.content() }
