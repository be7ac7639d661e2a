package tasktest_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// operator is the name of the process under test.
const operator = "operator"

// fieldsHaveEffect is the oracle of a contract whose plan the tests follow.
const fieldsHaveEffect = "fields-have-effect"

func refOf(kind, name string) engine.Ref {
	return engine.Ref{Kind: kind, Namespace: "default", Name: name}
}

var shop = refOf("Shop", "shop")

// object returns the content of an object with one section, such as spec.
func object(ref engine.Ref, section string, content map[string]any) map[string]any {
	apiVersion := "v1"
	if ref == shop {
		apiVersion = "example.com/v1"
	}
	metadata := map[string]any{"namespace": ref.Namespace, "name": ref.Name, "uid": ref.String()}
	return map[string]any{"apiVersion": apiVersion, "kind": ref.Kind, "metadata": metadata, section: content}
}

// A copier is a scripted operator that copies the fields of a Shop into its children.
type copier struct {
	// children maps the kind of each child to the fields that the child gets. The Shop also has the fields in ignores.
	children map[string][]string
	ignores  []string
	// forgets is a field that the operator does not compare. It still copies the field when it updates the child.
	forgets string
}

// newCopier returns a correct operator.
func newCopier() copier {
	return copier{children: map[string][]string{"ConfigMap": {"color", "motto", "size"}, "Secret": {"password", "token"}}}
}

func (op copier) subject() *action.Subject {
	s := &action.Subject{Target: action.Target{
		Manifest: object(shop, "spec", map[string]any{}), Resource: "shops.example.com", Processes: []string{operator},
		Created: time.Second, Settled: action.SettleTime,
	}}
	for _, name := range slices.Sorted(slices.Values(slices.Concat(op.children["ConfigMap"], op.children["Secret"], op.ignores))) {
		path := delta.PathOf("spec", name)
		s.Fields = append(s.Fields, delta.FieldChanges{Path: path, Values: []delta.FieldChange{{Path: path, Value: "one " + name}, {Path: path, Value: "another " + name}}})
	}
	return s
}

// script runs a history. The operator survives every action other than an edit without a trace.
func (op copier) script(r *looptest.ScriptedRun) {
	h, target := r.Case.History, &op.subject().Target
	script := h.Script(target)
	manifest := script.Initial
	r.WaitUntil(target.Created)
	r.Write(engine.User, "create", shop, manifest)
	op.reconcile(r)
	for i, step := range h.Steps {
		switch action := step.Action.(type) {
		case action.Edit:
			manifest = delta.Apply(manifest, action.Changes...)
		case action.Revert:
			manifest = target.Manifest
		default:
			continue
		}
		r.WaitUntil(script.Starts[i])
		r.Write(engine.User, "patch", shop, manifest)
		op.reconcile(r)
	}
	r.WaitUntil(script.Until)
	switch {
	case h.Oracle == fieldsHaveEffect:
		r.Judge(h.Oracle, op.ignoredEdits(script)...)
	case h.Oracle == "" && h.Interval == 0:
		r.Judge(oracle.PathIndependent, op.staleFields(r)...)
	}
}

// dataOf returns what a child should hold.
func (op copier) dataOf(kind string, manifest map[string]any) map[string]any {
	data := map[string]any{}
	for field, value := range jsonobj.Map(manifest, "spec") {
		if slices.Contains(op.children[kind], field) {
			data[field] = value
		}
	}
	return data
}

func (op copier) reconcile(r *looptest.ScriptedRun) {
	compared := func(data map[string]any) map[string]any {
		data = maps.Clone(data)
		delete(data, op.forgets)
		return data
	}
	manifest := r.Get(operator, shop)
	for _, kind := range slices.Sorted(maps.Keys(op.children)) {
		child, data := refOf(kind, "shop"), op.dataOf(kind, manifest)
		if old := r.Get(operator, child); old == nil {
			r.Write(operator, "create", child, object(child, "data", data))
		} else if !reflect.DeepEqual(compared(jsonobj.Map(old, "data")), compared(data)) {
			r.Write(operator, "update", child, object(child, "data", data))
		}
	}
}

// staleFields returns how the children differ from those of a Shop that is created as it ends up.
func (op copier) staleFields(r *looptest.ScriptedRun) (all []state.Difference) {
	for _, kind := range slices.Sorted(maps.Keys(op.children)) {
		child := refOf(kind, "shop")
		expected, found := op.dataOf(kind, r.Content(shop)), jsonobj.Map(r.Content(child), "data")
		for _, field := range op.children[kind] {
			if expected[field] != found[field] {
				all = append(all, state.Difference{Object: child, Field: "data." + field, Change: state.Changed, Expected: expected[field], Found: found[field]})
			}
		}
	}
	return all
}

// ignoredEdits returns the edited fields that no child gets.
func (op copier) ignoredEdits(script *action.Script) (all []state.Difference) {
	for _, field := range op.ignores {
		if value := jsonobj.Map(script.Final(), "spec")[field]; value != jsonobj.Map(script.Initial, "spec")[field] {
			all = append(all, state.Difference{Object: shop, Field: "spec." + field, Change: "ignored", Expected: value})
		}
	}
	return all
}

// A campaign is the search of the histories of one Shop.
type campaign struct {
	generate.Campaign
	looptest.TriageLog
	subject *generate.SampleSearch
	world   *looptest.ScriptedWorld
	// received holds the histories whose runs the tasks have received.
	received []action.History
}

// ample is a limit that no campaign of these tests reaches.
const ample = 150

func (op copier) campaign() *campaign {
	c := &campaign{world: &looptest.ScriptedWorld{Inputs: "the Shop", Script: op.script}}
	c.subject = c.Add(op.subject(), c.world)
	return c
}

// upTo returns the task that runs the campaign up to a limit.
func (c *campaign) upTo(limit int) loop.Task {
	return func(t *loop.T) {
		t.Triage = c.Record
		t.Observe = func(_ *loop.T, asked loop.Case, r loop.CaseResult) (again bool) {
			if !r.Aborted() {
				c.received = append(c.received, *asked.History)
			}
			return false
		}
		c.Create(t, limit)
		c.Start()
	}
}

func (c *campaign) describe(h action.History) string {
	return fmt.Sprint(h.Oracle, h.Script(&c.subject.Target).Sentences)
}

// findings describes each finding by its check and its history.
func (c *campaign) findings() (all []string) {
	for _, f := range c.Findings {
		all = append(all, f.Check+": "+strings.Join(f.Case.History.Script(&c.subject.Target).Sentences, "; "))
	}
	return all
}
