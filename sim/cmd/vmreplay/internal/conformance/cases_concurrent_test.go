package conformance

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// concurrentCases show what the fault concurrentWrite does to each type of write. The simulated server
// gets the fault's own write, and the real server a write of another client.
var concurrentCases = []testCase{
	concurrentCase("a Deployment", `{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, labels: {app: x}}, spec: {selector: {matchLabels: {app: x}},
		template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "example.com/c:1"}]}}}}`),
	concurrentCase("a custom resource", `{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: %s, labels: {app: x}}, spec: {vmiName: vm}}`),
}

// concurrentCase makes each type of write with a copy of an object that another client has written since.
func concurrentCase(kind, manifest string) testCase {
	return testCase{name: "concurrent write to " + kind, run: func(t *caseRun) {
		for i, write := range outdatedWrites {
			o := t.create(manifest, fmt.Sprint("o", i))
			r := t.resourceOf(o)
			t.rec.pause() // the URL of the watch and the other client's request differ between the servers
			events := t.follow(r, metav1.ListOptions{ResourceVersion: o.GetResourceVersion()})
			t.touch(o)
			t.rec.resume()
			events(1)
			write(t, r, o)
		}
	}}
}

var outdatedWrites = []func(*caseRun, dynamic.ResourceInterface, *unstructured.Unstructured){
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		_, err := r.Update(t.ctx, o, updateOptions)
		t.noteError("update", err)
	},
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		_, err := r.UpdateStatus(t.ctx, o, updateOptions)
		t.noteError("update of the status", err)
	},
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		t.patch(r, o.GetName(), types.MergePatchType, `{"metadata":{"resourceVersion":"`+o.GetResourceVersion()+`","labels":{"a":"b"}}}`)
		t.patch(r, o.GetName(), types.MergePatchType, `{"metadata":{"labels":{"a":"b"}}}`)
	},
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		t.rec.codesOnly(true) // the message holds resourceVersions
		_ = r.Delete(t.ctx, o.GetName(), *metav1.NewRVDeletionPrecondition(o.GetResourceVersion()))
		t.rec.codesOnly(false)
		_ = r.Delete(t.ctx, o.GetName(), *metav1.NewPreconditionDeleteOptions(string(o.GetUID())))
	},
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		_ = r.Delete(t.ctx, o.GetName(), metav1.DeleteOptions{})
	},
	func(t *caseRun, r dynamic.ResourceInterface, o *unstructured.Unstructured) {
		o.SetResourceVersion("")
		_, err := r.Create(t.ctx, o, createOptions)
		t.noteError("create", err)
	},
}

// touch writes an object without changing its content. On a real server, another manager applies a
// label that the object already has.
func (t *caseRun) touch(o *unstructured.Unstructured) {
	t.tb.Helper()
	if t.server.touch != nil {
		t.ok(t.server.touch(engine.Ref{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()}))
		return
	}
	same := t.object(`{apiVersion: %s, kind: %s, metadata: {name: %s, labels: {app: x}}}`, o.GetAPIVersion(), o.GetKind(), o.GetName())
	need(t.resourceOf(o).Apply(t.ctx, o.GetName(), same, metav1.ApplyOptions{FieldManager: "other"}))(t)
}
