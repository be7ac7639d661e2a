package diagnose

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Wants returns the objects that a run lacked and that the operator does not create, the most certain
// first. Those that the sample refers to or selects always count. Those that the operator only looked for
// count if stuck is set or if it wrote nothing but the sample: otherwise they are optional.
func Wants(o *discover.Operator, s *discover.Sample, r *simrun.Result, stuck bool) []discover.Want {
	w := newWantList(o, s, r)
	w.visitSpec("", s.Object.Object["spec"])
	if stuck || !w.writesOthers {
		named := len(w.all)
		w.addComplaints()
		w.addMisses()
		// An operator that looks for another object of the sample's kind wants the sample under that name.
		w.all = append(w.all[:named], slices.DeleteFunc(w.all[named:], func(want discover.Want) bool { return isKind(s, want.Kind.Kind) })...)
	}
	return w.all
}

// A wantList collects the wants of one run.
type wantList struct {
	operator  *discover.Operator
	sample    *discover.Sample
	result    *simrun.Result
	processes []string
	all       []discover.Want

	objects      map[engine.Ref]engine.Revision // the last revision of each object that existed, by bare kind
	requested    map[string]bool                // the kinds, as in the trace, that the operator sent a request for
	created      map[string]bool                // the bare kinds of which the operator or the cluster created an object
	attempted    map[engine.Ref]bool            // the objects that the operator tried to create
	writesOthers bool
}

func newWantList(o *discover.Operator, s *discover.Sample, r *simrun.Result) *wantList {
	w := &wantList{
		operator: o, sample: s, result: r, processes: Processes(o),
		objects: map[engine.Ref]engine.Revision{}, requested: map[string]bool{}, created: map[string]bool{}, attempted: map[engine.Ref]bool{},
	}
	applied := false
	eachChange(r.Trace, func(process string, c *engine.Change) {
		ref := engine.Ref{Kind: bareKind(c.Ref.Kind), Namespace: c.Ref.Namespace, Name: c.Ref.Name}
		if c.After != nil {
			w.objects[ref] = c.After
		}
		applied = applied || isSample(s, c.Ref)
		w.created[ref.Kind] = w.created[ref.Kind] || applied && c.Before == nil && process != engine.User
		w.writesOthers = w.writesOthers || applied && slices.Contains(w.processes, process) && !isSample(s, c.Ref) && isWork(c.Ref, c.After)
	})
	for i := range r.Trace.Steps {
		if p := &r.Trace.Steps[i].Point; slices.Contains(w.processes, p.Process) && p.Verb != engine.VerbCall {
			w.requested[p.Kind] = true
			if p.Verb == "create" {
				w.attempted[engine.ParseKey(bareKind(p.Kind), p.Object)] = true
			}
		}
	}
	return w
}

// reads reports whether the operator sent any request for a kind.
func (w *wantList) reads(kind discover.Kind) bool {
	return w.requested[kind.Kind] || w.requested[kind.String()]
}

// add records a want unless something satisfied it. An empty namespace means that of the sample.
func (w *wantList) add(kindName, namespace, name, selector string) {
	kind, served := w.operator.KindCalled(kindName)
	if !served || !w.reads(kind) && (kind.Kind != "Node" || name != "") || kind.Kind == "Lease" || kind.Kind == "Event" {
		return // pods need a node that matches even if the operator never reads nodes
	}
	want := discover.Want{Kind: kind, Name: name, Selector: selector}
	if !kind.Cluster {
		want.Namespace = cmp.Or(namespace, w.sample.NamespaceOrDefault())
	}
	ref := engine.Ref{Kind: kind.Kind, Namespace: want.Namespace, Name: name}
	if name == "" && w.matched(kind.Kind, namespace, selector) || w.objects[ref] != nil || w.attempted[ref] || isSample(w.sample, ref) {
		return
	}
	if !slices.Contains(w.all, want) {
		w.all = append(w.all, want)
	}
}

// matched reports whether an object ever matched a selector. An empty kind or namespace stands for any.
func (w *wantList) matched(kind, namespace, selector string) bool {
	parsed, err := labels.Parse(selector)
	for ref, revision := range w.objects {
		if err == nil && (kind == "" || ref.Kind == kind) && (namespace == "" || ref.Namespace == namespace) && parsed.Matches(jsonobj.LabelsOf(revision.Content())) {
			return true
		}
	}
	return false
}

// addMisses adds the gets that found nothing, and the lists by label that were empty. A list of a kind that
// gets created for the sample is a search for the sample's children. Any other empty list of workloads counts even
// without a selector, because the operator acts on other people's applications.
func (w *wantList) addMisses() {
	applied := false
	for i := range w.result.Trace.Steps {
		step := &w.result.Trace.Steps[i]
		applied = applied || step.Point.Process == engine.User
		if p := step.Point; applied && p.Verb == "list" && w.isApplication(p.Kind) && slices.Contains(w.processes, p.Process) && !w.watches(p.Kind) {
			w.add(p.Kind, p.Object, "", "")
		}
		if p := step.Point; p.Verb == "get" && p.Detail == "" && step.Status() == http.StatusNotFound && slices.Contains(w.processes, p.Process) {
			if ref := engine.ParseKey(p.Kind, p.Object); ref.Name != "" {
				w.add(ref.Kind, ref.Namespace, ref.Name, "")
			}
		}
	}
	idle := !w.writesOthers && !works(w.sample, w.result.Trace)
	for _, read := range w.result.CacheReads {
		if !read.Found && (read.Name != "" || read.Labels != "" && read.Fields == "" && !w.created[read.Kind] || w.isApplication(read.Kind) || idle && w.isPartner(read)) {
			w.add(qualifiedKind(read), read.Namespace, read.Name, read.Labels)
		}
	}
}

// isApplication reports whether a kind runs long-lived pods, and the operator creates no object of it.
func (w *wantList) isApplication(kind string) bool {
	return (kind == "Deployment" || kind == "StatefulSet") && !w.created[kind]
}

// isPartner reports whether a read is for any object of a custom kind. If the operator does nothing for the
// sample, the sample probably configures such an object, as a route does a gateway.
func (w *wantList) isPartner(read lockstep.CacheRead) bool {
	kind, _ := w.operator.KindCalled(qualifiedKind(read))
	return kind.Custom && read.Fields == ""
}

// watches reports whether the operator watches a kind. A list of such a kind only fills a cache.
func (w *wantList) watches(kind string) bool {
	return slices.ContainsFunc(w.result.Trace.Steps, func(step engine.Step) bool {
		return step.Point.Verb == "watch" && step.Point.Kind == kind && slices.Contains(w.processes, step.Point.Process)
	})
}

// qualifiedKind returns the kind of a read as discover.Operator.KindCalled takes it.
func qualifiedKind(read lockstep.CacheRead) string {
	return read.Kind + "." + schema.FromAPIVersionAndKind(read.APIVersion, read.Kind).Group
}

// addComplaints adds the objects that the operator's log or statuses, or a rejection of the user's request,
// report as not found. That is the only sign of a miss in a client-go lister. An error has no namespace,
// so a recorded read of the same name supplies it.
func (w *wantList) addComplaints() {
	run := w.result.Trace
	var texts []string
	for i := range run.Notes {
		texts = append(texts, run.Notes[i].Text)
	}
	for i := range run.Steps {
		if run.Steps[i].Point.Process == engine.User {
			texts = append(texts, run.Steps[i].Outcome)
		}
	}
	written := state.Written(w.sample.Process(), run)
	for _, ref := range slices.SortedFunc(maps.Keys(written), func(a, b engine.Ref) int { return strings.Compare(a.String(), b.String()) }) {
		status, _ := json.Marshal(written[ref]["status"]) // cannot fail: the content was decoded from JSON
		texts = append(texts, string(status))
	}
	seen := map[string]bool{}
	for _, text := range texts {
		if !strings.Contains(text, "not found") {
			continue
		}
		for _, found := range notFoundError.FindAllStringSubmatch(text, -1) {
			if !seen[found[0]] {
				seen[found[0]] = true
				w.addComplaint(found[1], found[2])
			}
		}
	}
}

func (w *wantList) addComplaint(kindName, name string) {
	kind, served := w.operator.KindCalled(kindName)
	if !served {
		return
	}
	for _, read := range w.result.CacheReads {
		if read.Kind == kind.Kind && read.Name == name {
			w.add(qualifiedKind(read), read.Namespace, name, "")
			return
		}
	}
	for i := range w.result.Trace.Steps {
		p := &w.result.Trace.Steps[i].Point
		if ref := engine.ParseKey(p.Kind, p.Object); bareKind(p.Kind) == kind.Kind && ref.Name == name {
			w.add(p.Kind, ref.Namespace, name, "")
			return
		}
	}
	w.add(kindName, "", name, "")
}

// Exists returns a function that reports whether an object of the repository existed in a run.
func Exists(run *engine.Trace) func(engine.Ref) bool {
	return func(ref engine.Ref) bool { return lastContent(run, ref) != nil }
}

// TookOver reports whether one of the processes deleted an object or, if it is of a built-in kind, made it
// a child. Such an object is the operator's own, and was absent on purpose.
func TookOver(processes []string, run *engine.Trace, object engine.Ref, custom bool) (took bool) {
	eachChange(run, func(process string, c *engine.Change) {
		if !sameObject(c.Ref, object) || !slices.Contains(processes, process) {
			return
		}
		took = took || c.After == nil || jsonobj.MetaOf(c.After).Deleting ||
			!custom && slices.ContainsFunc(jsonobj.Items(c.After.Content(), "metadata", "ownerReferences"), func(owner map[string]any) bool { return owner["controller"] == true })
	})
	return took
}
