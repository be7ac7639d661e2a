package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
)

// verbCases sends each kind of servedKinds every verb and every type of patch. The cases also check the outcome of
// each request, so they test the simulated server even without a real one.
func verbCases() (cases []testCase) {
	for _, row := range servedKinds {
		kind := kindOfRow(row)
		name := "verbs of " + kind
		if kind == "v1 Binding" || kind == "v1 ComponentStatus" || strings.HasSuffix(kind, "Review") {
			cases = append(cases, testCase{name: name, run: func(t *caseRun) { t.served(row).unstored() }})
			continue
		}
		cases = append(cases,
			testCase{name: name + "/after a create", run: func(t *caseRun) { t.served(row).afterCreate() }},
			testCase{name: name + "/after an apply", run: func(t *caseRun) { t.served(row).afterApply() }, managed: true})
	}
	return cases
}

// inBackground overrides the default policy of a Job and a ReplicationController, which waits for a garbage collector.
var inBackground = metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}

// A servedKind is a row of servedKinds on one server.
type servedKind struct {
	*caseRun
	valid  *unstructured.Unstructured
	verbs  []string
	client dynamic.ResourceInterface
	own    metav1.ListOptions // selects the object, because other cases have cluster-scoped objects too
}

// served finds the kind of a row in the server's discovery document.
func (t *caseRun) served(row string) *servedKind {
	o := &unstructured.Unstructured{Object: parseRow(t.text("%s", row))}
	all := need(t.kube.Discovery().ServerResourcesForGroupVersion(o.GetAPIVersion()))(t).APIResources
	i := slices.IndexFunc(all, func(r metav1.APIResource) bool { return r.Kind == o.GetKind() && !strings.Contains(r.Name, "/") })
	if i < 0 {
		t.tb.Fatalf("%s does not serve %s", t.server.name, kindOfRow(row))
	}
	r := all[i]
	verbs := slices.Sorted(slices.Values(r.Verbs))
	t.note("verbs", verbs)
	if o.GetName() == "" && slices.Contains(verbs, "update") {
		o.SetName(t.named("a"))
	}
	if slices.Contains(verbs, "update") {
		o.SetLabels(map[string]string{"app": "x"})
	}
	namespace := ""
	if r.Namespaced {
		namespace = t.ns
	}
	return &servedKind{
		caseRun: t, valid: o, verbs: verbs, own: metav1.ListOptions{FieldSelector: "metadata.name=" + o.GetName()},
		client: t.dyn.Resource(o.GroupVersionKind().GroupVersion().WithResource(r.Name)).Namespace(namespace),
	}
}

func (k *servedKind) expect(holds bool, format string, args ...any) {
	k.tb.Helper()
	if !holds {
		k.tb.Fatalf("%s: %s", k.server.name, fmt.Sprintf(format, args...))
	}
}

// unstored sends the request that a kind without storage serves.
func (k *servedKind) unstored() {
	if k.valid.GetKind() == "ComponentStatus" {
		// The case sends no list, for which a real server would call the ports of a scheduler and a controller manager.
		_, err := k.client.Get(k.ctx, k.valid.GetName(), metav1.GetOptions{})
		k.expect(apierrors.IsNotFound(err) || apierrors.IsMethodNotSupported(err), "want no such component, got %v", err)
		return
	}
	k.expect(slices.Equal(k.verbs, []string{"create"}), "want only the verb create, got %v", k.verbs)
	_, err := k.client.Create(k.ctx, k.valid, createOptions)
	if k.valid.GetKind() == "Binding" {
		k.expect(apierrors.IsNotFound(err), "want no pod to bind, got %v", err)
		return
	}
	k.ok(err)
}

// afterCreate creates the object, reads it, changes it in every way while a watch is open, and deletes it.
func (k *servedKind) afterCreate() {
	name := k.valid.GetName()
	need(k.client.Create(k.ctx, k.valid, createOptions))(k.caseRun)
	o := k.settled()
	list := need(k.client.List(k.ctx, k.own))(k.caseRun)
	k.expect(len(list.Items) == 1, "want one object in the list, got %d", len(list.Items))
	w := k.watch()
	defer w.Stop()

	k.ok(unstructured.SetNestedField(o.Object, "update", "metadata", "labels", "by"))
	k.changed(w, "update", need(k.client.Update(k.ctx, o, updateOptions))(k.caseRun))
	for _, p := range []struct {
		pt       types.PatchType
		by, text string
	}{
		{types.JSONPatchType, "json", `[{"op":"replace","path":"/metadata/labels/by","value":"json"}]`},
		{types.MergePatchType, "merge", `{"metadata":{"labels":{"by":"merge"}}}`},
		{types.StrategicMergePatchType, "strategic", `{"metadata":{"labels":{"by":"strategic"}}}`},
	} {
		got, err := k.client.Patch(k.ctx, name, p.pt, []byte(p.text), patchOptions)
		if p.pt == types.StrategicMergePatchType && !builtin.Scheme.Recognizes(o.GroupVersionKind()) {
			k.expect(apierrors.IsUnsupportedMediaType(err), "want no strategic patch for a custom kind, got %v", err)
			continue
		}
		k.ok(err)
		k.changed(w, p.by, got)
	}
	k.takeOver(w)

	k.ok(k.client.Delete(k.ctx, name, inBackground))
	k.deleted(w)
}

// afterApply creates the object by server-side apply, applies it again without and with a change, and deletes its
// collection.
func (k *servedKind) afterApply() {
	created := need(k.apply(k.valid, "one", false))(k.caseRun)
	// For claims, see knownDifferences. envtest's server adds a taint to a new node, which the second apply removes.
	if k.valid.GetKind() == "PersistentVolumeClaim" || k.valid.GetKind() == "Node" && strings.Contains(fmt.Sprint(created.Object["spec"]), "not-ready") {
		need(k.apply(k.valid, "one", false))(k.caseRun)
	}
	before := k.settled()
	w := k.watch()
	defer w.Stop()

	for range 2 { // the simulated server answers a repetition from a cache
		same := need(k.apply(k.valid, "one", false))(k.caseRun)
		k.expect(same.GetResourceVersion() == before.GetResourceVersion(), "the same configuration changed the object:\n%v\n%v", before, same)
	}
	other := k.valid.DeepCopy()
	other.SetLabels(map[string]string{"by": "one"})
	got := need(k.apply(other, "one", false))(k.caseRun)
	k.expect(got.GetLabels()["app"] == "", "the label that the configuration dropped is still there: %v", got.GetLabels())
	k.changed(w, "one", got)
	k.takeOver(w)

	err := k.client.DeleteCollection(k.ctx, inBackground, k.own)
	if !slices.Contains(k.verbs, "deletecollection") {
		k.expect(apierrors.IsMethodNotSupported(err), "want deletecollection to be refused, got %v", err)
		err = k.client.Delete(k.ctx, k.valid.GetName(), inBackground)
	}
	k.ok(err)
	k.deleted(w)
}

func (k *servedKind) apply(o *unstructured.Unstructured, manager string, force bool) (*unstructured.Unstructured, error) {
	return k.client.Patch(k.ctx, o.GetName(), types.ApplyPatchType, need(json.Marshal(o.Object))(k.caseRun), metav1.PatchOptions{FieldManager: manager, Force: &force})
}

// takeOver applies nothing but a label that another manager owns, first without force and then with it.
func (k *servedKind) takeOver(w watch.Interface) {
	label := k.object(`{apiVersion: %s, kind: %s, metadata: {name: %q, labels: {by: two}}}`, k.valid.GetAPIVersion(), k.valid.GetKind(), k.valid.GetName())
	_, err := k.apply(label, "two", false)
	k.expect(apierrors.IsConflict(err), "want a conflict, got %v", err)
	k.changed(w, "two", need(k.apply(label, "two", true))(k.caseRun))
}

// settled gets the object once the controllers inside the server have written its status.
func (k *servedKind) settled() *unstructured.Unstructured {
	reason := map[string]string{"CustomResourceDefinition": "InitialNamesAccepted"}[k.valid.GetKind()]
	if k.valid.GetKind() == "FlowSchema" && k.server.name == "real" { // the simulated server has no flow control
		reason = "Dangling"
	}
	k.rec.pause()
	k.ok(wait.PollUntilContextTimeout(k.ctx, 20*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		o, err := k.client.Get(ctx, k.valid.GetName(), metav1.GetOptions{})
		return err == nil && strings.Contains(fmt.Sprint(o.Object["status"]), reason), err
	}))
	k.rec.resume()
	return need(k.client.Get(k.ctx, k.valid.GetName(), metav1.GetOptions{}))(k.caseRun)
}

// watch opens a watch of the object and reads the initial event.
func (k *servedKind) watch() watch.Interface {
	w := need(k.client.Watch(k.ctx, k.own))(k.caseRun)
	e, ok := k.next(w)
	k.noteEvent(e, ok)
	k.expect(e.Type == watch.Added, "want the event ADDED, got %v", e)
	return w
}

// changed checks that a write set the label "by", and that the next event is that write.
func (k *servedKind) changed(w watch.Interface, by string, got *unstructured.Unstructured) {
	k.expect(got.GetLabels()["by"] == by, "want the label by=%s, got %v", by, got.GetLabels())
	e, ok := k.next(w)
	k.noteEvent(e, ok)
	seen, _ := e.Object.(*unstructured.Unstructured)
	k.expect(e.Type == watch.Modified && seen.GetResourceVersion() == got.GetResourceVersion(), "want the event of the write by %s, got %v", by, e)
}

// deleted waits until the watch reports that the object is gone. A Namespace only starts to terminate, because no
// controller empties it.
func (k *servedKind) deleted(w watch.Interface) {
	e, _ := k.next(w)
	if k.valid.GetKind() == "Namespace" {
		seen, _ := e.Object.(*unstructured.Unstructured)
		k.expect(e.Type == watch.Modified && seen.GetDeletionTimestamp() != nil, "want a terminating Namespace, got %v", e)
		return
	}
	// envtest's server protects volumes, claims and their classes with a finalizer, and has no controller that removes it.
	if seen, _ := e.Object.(*unstructured.Unstructured); e.Type == watch.Modified && strings.HasSuffix(strings.Join(seen.GetFinalizers(), " "), "-protection") {
		need(k.client.Patch(k.ctx, seen.GetName(), types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), patchOptions))(k.caseRun)
	}
	for e.Type == watch.Modified { // a CRD terminates first
		e, _ = k.next(w)
	}
	k.expect(e.Type == watch.Deleted, "want the event DELETED, got %v", e)
	_, err := k.client.Get(k.ctx, k.valid.GetName(), metav1.GetOptions{})
	k.expect(apierrors.IsNotFound(err), "want the object to be gone, got %v", err)
}
