package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

var statusIsTrueOracle = Oracle{
	Name:       "status-is-true",
	Holds:      "each status agrees with the cluster",
	Fails:      "the status is not true:",
	Premise:    "a custom resource whose status the controller writes",
	Describe:   describeStatus,
	SuitsCron:  true,
	HasExcuses: true,
	Proposals:  historiesWithoutPods,
	Traits:     Traits{Harm: WrongStatus},
	suspects:   (*judge).untrueStatuses,
}

// historiesWithoutPods returns the history that ends without a ready pod, which the status must then admit.
func historiesWithoutPods(s *action.Subject) []action.Proposal {
	if loss, possible := action.LossOfPods(s); possible {
		return []action.Proposal{{History: action.Sequence(loss), Priority: action.Contracts}}
	}
	return nil
}

// The ways in which a status is not true, beside those that differences.go exports.
const (
	behind state.Change = "behind"
	// logged is like ListedTwice for a list that records the changes of the object, and mayMiscount like Miscounted for a
	// number that may count something else.
	logged      state.Change = "logged"
	mayMiscount state.Change = "may-miscount"
)

func (j *judge) untrueStatuses() ([]state.Diff, run.Reason) {
	var twice []state.Diff
	for _, o := range reporting(j.end) {
		j.hasPremise = true
		twice = append(twice, repeatedConditions(o)...)
	}
	switch {
	case j.history.scripted:
		return twice, Scripted
	case len(j.claimed) > 0: // an operator that misses an event or an edit leaves its status behind too
		return twice, ""
	}
	outdated, reason := j.lasting(j.outdatedStatuses)
	if len(outdated) == 0 {
		return twice, reason
	}
	return unlessExcused(append(twice, outdated...), MayCountOtherwise, func(d state.Diff) bool { return d.Change == mayMiscount })
}

// reporting returns the custom resources whose status the operator has written.
func reporting(s state.Snapshot) []*state.Object {
	return slices.DeleteFunc(s.Sorted(), func(o *state.Object) bool {
		if !o.Custom || o.Terminating() {
			return true
		}
		for i := len(o.Revisions) - 1; i > 0; i-- {
			if !jsonobj.Equal(o.Revisions[i].Content["status"], o.Revisions[i-1].Content["status"]) {
				return o.Revisions[i].By != state.ByOperator
			}
		}
		return true
	})
}

// repeatedConditions returns the types that status.conditions has more than once. Entries that differ in a field of
// the operator's own, such as the name of a member, are about different things.
func repeatedConditions(o *state.Object) (all []state.Diff) {
	entries := map[[2]string][]string{}
	for _, c := range jsonobj.Items(o.Content(), "status", "conditions") {
		about := maps.Clone(c)
		maps.DeleteFunc(about, func(name string, value any) bool {
			text, isText := value.(string)
			return !isText || text == "" || state.Blur(text) == "*" || slices.Contains([]string{"status", "reason", "message", "severity"}, name)
		})
		key := [2]string{jsonobj.String(c, "type"), jsonobj.Format(about)}
		entries[key] = append(entries[key], strings.TrimSuffix(fmt.Sprintf("%v (%s)", c["status"], jsonobj.String(c, "reason")), " ()"))
	}
	for key, found := range entries {
		if key[0] != "" && len(found) > 1 {
			change := ListedTwice
			if isLog(jsonobj.Items(o.Content(), "status", "conditions")) {
				change = logged
			}
			all = append(all, breach(o, "status.conditions["+key[0]+"]", change, key[0], strings.Join(found, ", ")))
		}
	}
	slices.SortFunc(all, func(a, b state.Diff) int { return strings.Compare(a.Field+a.Found.(string), b.Field+b.Found.(string)) })
	return all
}

// isLog reports whether a list of conditions records the states that an object has gone through: no entry repeats the type
// of the one before, and the entries of one type agree. A client that looks up a type then gets the same from each.
func isLog(conditions []map[string]any) bool {
	statuses := map[any]any{}
	for i, c := range conditions {
		if earlier, has := statuses[c["type"]]; has && (earlier != c["status"] || conditions[i-1]["type"] == c["type"]) {
			return false
		}
		statuses[c["type"]] = c["status"]
	}
	return true
}

// outdatedStatuses returns what the statuses at the end of a run say although it is not so.
func (j *judge) outdatedStatuses(l *state.Ledger) (all []state.Diff) {
	end := l.End()
	errors := complaintsIn(l, j.history.lastStep, len(l.Trace.Steps))
	// A reconcile that fails, or that waits for an answer, may rightly end before it writes the status.
	completes := !errors.persistent && !errors.unanswered && !errors.rejected && !j.Unanswered
	for _, o := range reporting(end) {
		if j.isPaused(o) || state.IsFinished(o) || state.HasFailed(o) {
			continue
		}
		pods := podsOf(end, o)
		if d, is := falseReadiness(l, o, pods); is {
			all = append(all, d)
		}
		if completes {
			all = slices.Concat(all, wrongCounts(o, pods), frozenCounts(l, o, pods))
		}
		if completes && end.Healthy() {
			all = append(all, oldGenerations(o)...)
		}
	}
	return all
}

// A podCount sums up the workloads of an object that run until they are stopped.
type podCount struct{ workloads, wanted, ready int64 }

func podsOf(s state.Snapshot, owner *state.Object) (n podCount) {
	for _, o := range descendants(s, owner) {
		switch kind := o.Ref.Kind; {
		case kind == "Pod" && jsonobj.String(o.Content(), "spec", "restartPolicy") == "Always":
			if jsonobj.Condition(o.Content(), "Ready")["status"] == "True" {
				n.ready++
			}
			if o.Creator() == state.ByOperator {
				n.workloads, n.wanted = n.workloads+1, n.wanted+1
			}
		case kind == "Deployment" || kind == "StatefulSet":
			replicas, _ := jsonobj.Int(o.Content(), "spec", "replicas")
			n.workloads, n.wanted = n.workloads+1, n.wanted+replicas
		case kind == "DaemonSet":
			nodes, _ := jsonobj.Int(o.Content(), "status", "desiredNumberScheduled")
			n.workloads, n.wanted = n.workloads+1, n.wanted+nodes
		}
	}
	return n
}

// falseReadiness reports a status that says ready while none of the object's pods is. Some operators mean by Ready
// only that they have applied the spec. The status therefore counts only if it has first waited for a ready pod.
func falseReadiness(l *state.Ledger, o *state.Object, pods podCount) (state.Diff, bool) {
	field, value := readyField(o.Last())
	if field == "" || pods.wanted == 0 || pods.ready > 0 {
		return state.Diff{}, false
	}
	first := o.Revisions[slices.IndexFunc(o.Revisions, func(r *state.ObjectVersion) bool { said, _ := readyField(r); return said == field })]
	then := l.Before(first.Step)
	if owner := then.Objects[o.Ref]; owner == nil || podsOf(then, owner).ready == 0 {
		return state.Diff{}, false
	}
	return breach(o, field, FalselyReady, pods.wanted, value), true
}

// readyField returns the field by which a revision says that the whole object is ready, or "". A phase such as Running
// does not say that: a pod keeps that phase while it crashes.
func readyField(r *state.ObjectVersion) (field string, value any) {
	for _, name := range state.ReadyConditions {
		if c := jsonobj.Condition(r.Content, name); c != nil {
			if c["status"] != "True" {
				return "", nil
			}
			return "status.conditions[" + name + "].status", "True"
		}
	}
	if jsonobj.Bool(r.Content, "status", "ready") {
		return "status.ready", true
	}
	for _, name := range state.PhaseFields {
		if phase := jsonobj.String(r.Content, "status", name); strings.EqualFold(phase, "ready") || strings.EqualFold(phase, "healthy") {
			return "status." + name, phase
		}
	}
	return "", nil
}

// wrongCounts compares the counts that Kubernetes' own workloads have too with the ready pods. With several workloads
// a count may be about only one of them, so it is wrong only if it exceeds the sum.
func wrongCounts(o *state.Object, pods podCount) (all []state.Diff) {
	for _, name := range conventionalCounts {
		count, has := jsonobj.Int(o.Content(), "status", name)
		if has && pods.workloads > 0 && (count > pods.ready || count < pods.ready && pods.workloads == 1 && pods.ready == pods.wanted) {
			all = append(all, breach(o, "status."+name, Miscounted, pods.ready, count))
		}
	}
	return all
}

// conventionalCounts are the fields in which Kubernetes' own workloads count their ready pods.
var conventionalCounts = []string{"readyReplicas", "availableReplicas"}

// frozenCounts returns the other numbers of a status that have counted the ready pods, and that stay after some pods are lost.
func frozenCounts(l *state.Ledger, o *state.Object, pods podCount) (all []state.Diff) {
	leaves := o.Last().Fields().Leaves
	for _, field := range slices.Sorted(maps.Keys(leaves)) {
		name, inStatus := strings.CutPrefix(field, "status.")
		count, _ := leaves[field].(int64)
		d := breach(o, field, Miscounted, pods.ready, count)
		if !inStatus || count <= pods.ready || count > pods.wanted || slices.Contains(conventionalCounts, name) || d.IsMasked() {
			continue
		}
		switch countedValues(l, o, field) {
		case 0:
			continue
		case 1:
			d.Change = mayMiscount
		}
		all = append(all, d)
	}
	return all
}

// countedValues returns how many different numbers above 0 a field has had, if it has got each only once that many pods
// were ready. Otherwise the result is 0. A number of desired pods, for example, is there before the pods are ready.
func countedValues(l *state.Ledger, o *state.Object, field string) int {
	values, previous := map[int64]bool{}, int64(0)
	for _, r := range o.Revisions {
		count, _ := r.Fields().Leaves[field].(int64)
		if count > previous {
			then := l.Before(r.Step)
			if owner := then.Objects[o.Ref]; owner == nil || podsOf(then, owner).ready < count {
				return 0
			}
			values[count] = true
		}
		previous = count
	}
	return len(values)
}

// oldGenerations returns the fields that clients such as "kubectl wait" compare with metadata.generation, if they lag.
func oldGenerations(o *state.Object) (all []state.Diff) {
	generation, _ := jsonobj.Int(o.Content(), "metadata", "generation")
	for _, field := range []string{"status.observedGeneration", "status.conditions[Ready].observedGeneration"} {
		if observed, _ := o.Last().Fields().Leaves[field].(int64); observed > 0 && observed < generation {
			all = append(all, breach(o, field, behind, generation, observed))
		}
	}
	return all
}

func describeStatus(d state.Difference) Breach {
	b, object := Breach{Mistake: string(d.Change), Kind: d.Object.Kind, Culprit: LastAssignment}, nameOf(d.Object)
	switch d.Change {
	case ListedTwice, logged:
		if b.Mistake = string(ListedTwice); d.Change == logged {
			b.Harm = Minor
		}
		b.Title = fmt.Sprintf("%s lists the condition %v more than once", object, d.Expected)
		b.Effect = fmt.Sprintf("status.conditions of %s has these entries of the type %v: %v", object, d.Expected, d.Found)
		b.Remedy, b.Evident = "replace the entry that has the same type, as meta.SetStatusCondition does", true
	case FalselyReady:
		b.Title = object + " stays ready although none of its pods is"
		b.Effect = fmt.Sprintf("%s of %s is %s, but 0 of %v pods are ready", d.Field, object, jsonobj.Format(d.Found), d.Expected)
		b.Remedy = "derive readiness from the workload in every reconcile, also after the object has been ready"
	case Miscounted, mayMiscount:
		b.Mistake = string(Miscounted)
		b.Title = object + " reports a wrong number of ready pods"
		b.Effect = fmt.Sprintf("%s of %s is %v, but the number of its ready pods is %v", d.Field, object, d.Found, d.Expected)
		b.Remedy = "compute the count anew in every reconcile, and write it also if it is 0"
	default:
		b.Title = "the observedGeneration of " + object + " never catches up"
		b.Effect = fmt.Sprintf("%s of %s is %v, but metadata.generation is %v", d.Field, object, d.Found, d.Expected)
		b.Remedy = "set it in every reconcile, and write the status also if nothing else in it has changed"
	}
	return b
}
