package conformance

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// versionCases cover objects that look different in different encodings and API versions.
var versionCases = []testCase{
	throughClients("claim templates in protobuf and in JSON", func(c *clients) {
		c.create(`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {
  selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}`)
		for _, format := range []struct{ contentType, kind string }{{runtime.ContentTypeProtobuf, ""}, {runtime.ContentTypeJSON, "PersistentVolumeClaim"}} {
			config := rest.CopyConfig(c.config)
			config.ContentType = format.contentType // the client then also accepts any other type
			sets := need(kubernetes.NewForConfig(config))(c.caseRun).AppsV1().StatefulSets(c.ns)
			set := need(sets.Get(c.ctx, "db", metav1.GetOptions{}))(c.caseRun)
			if got := set.Spec.VolumeClaimTemplates[0].Kind; got != format.kind {
				c.tb.Errorf("%s, %s: want a template of the kind %q, got %q", c.server.name, format.contentType, format.kind, got)
			}
			c.noteResult(set, nil)
			c.noteResult(sets.List(c.ctx, metav1.ListOptions{}))
			w, err := sets.Watch(c.ctx, metav1.ListOptions{})
			c.events(1, w, err)
			set.Labels = map[string]string{"template-kind": format.kind}
			c.noteResult(sets.Update(c.ctx, set, metav1.UpdateOptions{}))
			c.noteResult(sets.Create(c.ctx, set, createOptions))
			c.noteResult(sets.GetScale(c.ctx, "db", metav1.GetOptions{}))
			for _, path := range []string{"db", "db/scale", "missing"} {
				_, contentType := c.rawGet("/apis/apps/v1/namespaces/NS/statefulsets/"+path, format.contentType+", */*")
				c.note(path, contentType)
			}
		}
	}),
	{name: "two schemas: creates", run: func(t *caseRun) {
		for _, version := range schemaVersions {
			for i, spec := range []string{"size: 3", "owner: a, size: 1", "owner: a, size: 9", "owner: a, legacy: b, tier: c"} {
				name := fmt.Sprint(version, "-", i)
				o := t.object("{apiVersion: shapes.example.com/%s, kind: Schema, metadata: {name: %s}, spec: {%s}, status: {phase: Given}}", version, name, spec)
				_, _ = t.schemas(version).Create(t.ctx, o, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict, DryRun: []string{metav1.DryRunAll}})
				_, _ = t.schemas(version).Create(t.ctx, o, createOptions)
			}
		}
		for _, version := range schemaVersions {
			_, _ = t.schemas(version).List(t.ctx, metav1.ListOptions{})
			_, _ = t.schemas(version).List(t.ctx, metav1.ListOptions{FieldSelector: "spec.mode=slow"})
			t.rawGet("/apis/shapes.example.com/"+version+"/namespaces/NS/schemas/v1alpha1-0", "application/json;as=Table;v=v1;g=meta.k8s.io")
		}
	}},
	{name: "two schemas: updates and subresources", run: func(t *caseRun) {
		t.create("{apiVersion: shapes.example.com/v1, kind: Schema, metadata: {name: a}, spec: {owner: a, size: 3, tier: silver}}")
		for _, version := range schemaVersions {
			r := t.schemas(version)
			_, _ = r.Update(t.ctx, need(r.Get(t.ctx, "a", metav1.GetOptions{}))(t), metav1.UpdateOptions{})
			for _, patch := range []string{`{"spec":{"size":1}}`, `{"spec":{"size":9}}`, `{"spec":{"legacy":"b"}}`, `{"status":{"phase":"Direct"}}`, `{"spec":{"owner":null}}`} {
				_, _ = r.Patch(t.ctx, "a", types.MergePatchType, []byte(patch), patchOptions)
			}
			_, _ = r.Patch(t.ctx, "a", types.MergePatchType, []byte(`{"status":{"size":4}}`), patchOptions, "status")
			_, _ = r.Patch(t.ctx, "a", types.MergePatchType, []byte(`{"spec":{"replicas":4}}`), patchOptions, "scale")
			_, _ = r.Get(t.ctx, "a", metav1.GetOptions{})
		}
	}},
	{name: "two schemas: server-side apply", managed: true, run: func(t *caseRun) {
		apply := func(manager, version, spec string) {
			o := t.object("{apiVersion: shapes.example.com/%s, kind: Version, metadata: {name: a}, spec: {%s}}", version, spec)
			at := schema.GroupVersionResource{Group: "shapes.example.com", Version: version, Resource: "versions"}
			_, _ = t.dyn.Resource(at).Namespace(t.ns).Apply(t.ctx, "a", o, metav1.ApplyOptions{FieldManager: manager})
		}
		apply("one", "v1beta1", "size: 2, name: a")
		apply("two", "v1", "size: 3")
		apply("two", "v1", "size: 2")
		apply("one", "v1", "size: 2")
		for _, version := range schemaVersions {
			o := t.object("{apiVersion: shapes.example.com/%s, kind: Schema, metadata: {name: %[1]s}, spec: {owner: a, legacy: b}}", version)
			_, _ = t.schemas(version).Apply(t.ctx, version, o, metav1.ApplyOptions{FieldManager: "one"})
		}
	}},
	throughClients("two schemas: a new storage version", func(c *clients) {
		name, toys := c.defineToys("toys", "InitialNamesAccepted")
		const version = `{"name":%q,"served":true,"storage":%t,"schema":{"openAPIV3Schema":{"type":"object","properties":{"color":{"type":"string","default":%q}}}}}`
		c.noteResult(toys.Create(c.ctx, c.toy("name: a"), createOptions))
		need(c.definitions().Patch(c.ctx, name, types.MergePatchType,
			fmt.Appendf(nil, `{"spec":{"versions":[`+version+","+version+`]}}`, "v1", false, "red", "v2", true, "blue"), patchOptions))(c.caseRun)
		newer := c.dynamic.Resource(schema.GroupVersionResource{Group: strings.TrimPrefix(name, "toys."), Version: "v2", Resource: "toys"}).Namespace(c.ns)
		c.noteResult(c.waitForWord(newer, "a", "red"), nil) // the default of the version in which the object is stored
		c.noteResult(newer.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"color":null}`), patchOptions))
		c.noteResult(toys.Get(c.ctx, "a", metav1.GetOptions{}))
	}),
}

// schemaVersions are the versions of testdata/shapes/schema.yaml. The last is the storage version.
var schemaVersions = []string{"v1alpha1", "v1"}

func (t *caseRun) schemas(version string) dynamic.ResourceInterface {
	return t.dyn.Resource(schema.GroupVersionResource{Group: "shapes.example.com", Version: version, Resource: "schemas"}).Namespace(t.ns)
}
