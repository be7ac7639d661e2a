package oracle

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A switch is a field by which the user tells an operator to do nothing, or to keep what it has created. The name of a
// field only nominates it: spec.backup.suspend may stop the backups and nothing else. A control run with the switch off
// then shows which differences the switch explains, and only those are exempt.

// The parts of paths that nominate a field whose value is true, and the values that nominate a field of any name.
var (
	pausingNames  = []string{"pause", "suspend", "unmanaged", "hibernat", "skipreconcil", "dryrun"}
	keepingNames  = []string{"retain", "keep", "preserve", "orphan", "protect", "prevent"}
	keepingValues = []string{"retain", "keep", "orphan", "abandon", "detach", "halt", "donotterminate", "donothing"}
)

// deleteValue is the value of a policy that keeps nothing, by the convention of Kubernetes' own reclaim policies.
const deleteValue = "Delete"

// switchesIn returns the changes that turn the switches of an object off. A switch that keeps counts only if the object is
// deleted. schema may be nil.
func switchesIn(content, schema map[string]any, isDeleted bool) (all []delta.FieldChange) {
	var visit func(path delta.Path, value any, schema map[string]any)
	visit = func(path delta.Path, value any, schema map[string]any) {
		switch v := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				visit(path.Key(key), v[key], jsonobj.Map(schema, "properties", key))
			}
		case []any:
			for i, item := range v {
				visit(path.Index(i), item, jsonobj.Map(schema, "items"))
			}
		default:
			if off := offValue(path, value, schema, isDeleted); off != nil {
				all = append(all, delta.FieldChange{Path: path, Value: off})
			}
		}
	}
	for _, path := range []delta.Path{delta.PathOf("metadata", "annotations"), delta.PathOf("metadata", "labels"), delta.PathOf("spec")} {
		value, _ := path.Get(content)
		visit(path, value, jsonobj.Map(schema, "properties", path[0].Key))
	}
	return all
}

// offValue returns the value that turns a field off, or nil if the field is no switch.
func offValue(path delta.Path, value any, schema map[string]any, isDeleted bool) any {
	if value == true || value == "true" {
		name := strings.NewReplacer("-", "", "_", "").Replace(path.String())
		if containsAny(name, pausingNames) || isDeleted && containsAny(name, keepingNames) {
			return map[any]any{true: false, "true": "false"}[value]
		}
		return nil
	}
	text, _ := value.(string)
	if !isDeleted || text == "" || strings.HasPrefix(strings.ToLower(text), "delete") {
		return nil
	}
	for _, choice := range jsonobj.Texts(schema["enum"]) {
		if strings.HasPrefix(strings.ToLower(choice), "delete") {
			return choice
		}
	}
	if slices.Contains(keepingValues, strings.ToLower(text)) {
		return deleteValue
	}
	return nil
}

// isPaused reports whether an object has a switch that pauses, and the operator has changed no other object since the
// object has had that switch.
func (j *judge) isPaused(o *state.Object) bool {
	since := state.Never
	for _, r := range slices.Backward(o.Revisions) {
		if len(switchesIn(r.Content, nil, false)) == 0 {
			break
		}
		since = r.Step
	}
	return since != state.Never && !slices.ContainsFunc(j.ledger.Objects, func(other *state.Object) bool {
		return other.Ref != o.Ref && !other.Startup &&
			slices.ContainsFunc(other.Revisions, func(r *state.ObjectVersion) bool { return r.By == state.ByOperator && r.Step > since })
	})
}

// A switchControl holds the runs in which the switches are off.
type switchControl struct {
	// repeated is the user's whole history. It is nil if that run has no end state.
	repeated *state.Ledger
	// fresh returns the reference run.
	fresh func() *reference
}

// runWithoutSwitches repeats the history with its switches off. It returns nil if the history has none.
func (j *judge) runWithoutSwitches() *switchControl {
	h, off := j.history, map[engine.Ref][]delta.FieldChange{}
	for _, o := range j.end.Specs() {
		off[o.Ref] = switchesIn(o.Content(), nil, false)
	}
	for _, d := range h.deletions {
		if d.object.Custom {
			off[d.object.Ref] = switchesIn(d.object.Content(), j.schemaOf(d.object.Content()), true)
		}
	}
	maps.DeleteFunc(off, func(ref engine.Ref, changes []delta.FieldChange) bool {
		return len(changes) == 0 || h.manifests[ref] == nil
	})
	if len(off) == 0 {
		return nil
	}
	unswitched := h
	for ref, changes := range off {
		unswitched = unswitched.withManifest(h.manifests[ref], delta.Apply(h.manifests[ref].final, changes...))
	}
	c := &switchControl{fresh: func() *reference { return j.referenceOf(unswitched, false) }}
	result := j.Fresh(j.repeatedWith(off), false)
	if !result.Broken && !slices.ContainsFunc(result.Events, func(e run.DoneEvent) bool { return e.Failed }) {
		c.repeated = state.NewLedger(result.Trace, j.ledger.Processes)
	}
	return c
}

// repeatedWith returns the scenario in which the user does the same at the same times, but with some changes in each
// manifest and patch of the given objects.
func (j *judge) repeatedWith(changes map[engine.Ref][]delta.FieldChange) *scenario.Scenario {
	changed := func(ref engine.Ref, content map[string]any, isWhole bool) map[string]any {
		for _, c := range changes[ref] {
			value, _ := c.Path.Get(content)
			_, isWritten := c.Path.Get(j.history.manifests[ref].final) // otherwise the value is a default
			if value != nil || isWhole && !isWritten {
				content = delta.Apply(content, c)
			}
		}
		return content
	}
	s := j.history.folded(0)
	s.Timeline, s.Given.Objects, s.Until = nil, slices.Clone(j.Scenario.Given.Objects), j.Trace.End+referenceTime
	for i, o := range s.Given.Objects {
		s.Given.Objects[i].Content = changed(engine.ParseKey(o.Kind, o.Key()), o.Content, true)
	}
	for _, e := range j.Events {
		if e.Failed || e.Step >= len(j.Trace.Steps) {
			continue
		}
		do := j.Scenario.Timeline[e.Index].Do
		ref := engine.ParseKey(do.Point("").Kind, do.Point("").Object)
		switch action := do.(type) {
		case *event.Apply:
			do = &event.Apply{Object: &syntax.Object{Kind: ref.Kind, Content: changed(ref, action.Object.Content, true)}}
		case *event.Patch:
			patch := *action
			patch.Merge = changed(ref, patch.Merge, false)
			do = &patch
		}
		s.Timeline = append(s.Timeline, scenario.Event{At: new(j.Trace.Steps[e.Step].At), Do: do})
	}
	return s
}

// withoutRequested drops the differences that a switch of the user explains, and returns the reason if it drops any.
func (j *judge) withoutRequested(diffs []state.Diff) ([]state.Diff, run.Reason) {
	if len(diffs) == 0 || j.switchedOff() == nil {
		return diffs, ""
	}
	control := j.switchedOff()
	if control.repeated == nil {
		return nil, KeptOnPurpose
	}
	left := state.Where(diffs, func(d state.Diff) bool { return !control.explains(d) })
	if len(left) == len(diffs) {
		return diffs, ""
	}
	return state.Where(left, func(d state.Diff) bool { return !d.Derived() }), KeptOnPurpose
}

// explains reports whether the history ends as expected without the switches. An object or a status may also stay as an
// object without the switches has it, because a pause freezes what exists.
func (c *switchControl) explains(d state.Diff) bool {
	role, end := state.RoleOf(d.Either()), c.repeated.End()
	hasRole := func(o *state.Object) bool { return state.RoleOf(o) == role }
	has := func(s state.Snapshot, value any) bool {
		return slices.ContainsFunc(s.Sorted(), func(o *state.Object) bool {
			return hasRole(o) && (d.Field == "" || state.Alike(o.Last().Fields().Leaves[d.Field], value, state.Blur))
		})
	}
	switch {
	case d.Change == state.Stuck && d.Field == "":
		return end.PodsHealthy()
	case d.Change == state.Stuck:
		return end.Objects[d.Object] == nil
	case d.Field == "" && d.Change == state.Extra: // a switch such as keepalive.enabled may be why the object exists at all
		return !has(end, nil) && slices.ContainsFunc(c.repeated.Objects, hasRole) || has(c.fresh().state, nil)
	}
	return has(end, d.Expected) || d.Field != "" && d.Derived() && has(c.fresh().state, d.Found)
}
