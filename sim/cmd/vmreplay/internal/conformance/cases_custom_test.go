package conformance

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

const shapesFolder = "testdata/shapes"

// shapes returns the sample object in the annotation of each CRD in shapesFolder.
func shapes() (all []map[string]any) {
	files, err := filepath.Glob(filepath.Join(shapesFolder, "*.yaml"))
	if err != nil || len(files) == 0 {
		panic("no definitions in " + shapesFolder)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			panic(err)
		}
		var definition apiextensionsv1.CustomResourceDefinition
		object := map[string]any{}
		if err := errors.Join(yaml.Unmarshal(text, &definition), yaml.Unmarshal([]byte(definition.Annotations["sample"]), &object)); err != nil {
			panic(file + ": " + err.Error())
		}
		object["apiVersion"], object["kind"] = definition.Spec.Group+"/v1", definition.Spec.Names.Kind
		all = append(all, object)
	}
	return all
}

// customCases cover features that only custom resources have.
var customCases = []testCase{
	{name: "custom resources: several versions", run: func(t *caseRun) {
		t.create("{apiVersion: shapes.example.com/v1, kind: Version, metadata: {name: a}, spec: {size: 2}}")
		const path = "/apis/shapes.example.com/%s/namespaces/NS/versions"
		for _, version := range []string{"v1beta1", "v1", "v1alpha1"} {
			at := strings.Replace(path, "%s", version, 1)
			t.raw("GET", at+"/a", "")
			t.raw("GET", at, "")
			t.raw("PATCH", at+"/a", `{"spec":{"name":"`+version+`"}}`, "Content-Type", string(types.MergePatchType))
			t.raw("POST", at, `{"apiVersion":"shapes.example.com/`+version+`","kind":"Version","metadata":{"name":"`+version+`"}}`, "Content-Type", "application/json")
			t.raw("POST", at, `{"apiVersion":"shapes.example.com/v1","kind":"Version","metadata":{"name":"other"}}`, "Content-Type", "application/json")
		}
	}},
	{name: "custom resources: scale", run: func(t *caseRun) {
		o := t.create("{apiVersion: shapes.example.com/v1, kind: Scaled, metadata: {name: NS-a}, spec: {replicas: 2}}")
		r := t.resourceOf(o)
		_, _ = r.Patch(t.ctx, o.GetName(), types.MergePatchType, []byte(`{"status":{"replicas":1,"selector":"a=b"}}`), patchOptions, "status")
		_, _ = r.Get(t.ctx, o.GetName(), metav1.GetOptions{}, "scale")
		_, _ = r.Patch(t.ctx, o.GetName(), types.MergePatchType, []byte(`{"spec":{"replicas":5}}`), patchOptions, "scale")
		_, _ = r.Patch(t.ctx, o.GetName(), types.MergePatchType, []byte(`{"spec":{"replicas":-5}}`), patchOptions, "scale")
		_, _ = r.Get(t.ctx, o.GetName(), metav1.GetOptions{})
	}},
	{name: "custom resources: selectors and columns", run: func(t *caseRun) {
		for name, fields := range []string{"color: red, size: 1", "color: blue", "size: 2"} {
			t.create("{apiVersion: shapes.example.com/v1, kind: Column, metadata: {name: n%d}, spec: {%s}}", name, fields)
		}
		r := t.resource("shapes.example.com/v1", "Column")
		for _, selector := range []string{"spec.color=red", "spec.color!=red", "spec.color=", "spec.size=2", "spec.none=1", "status.phase=a"} {
			list, err := r.List(t.ctx, metav1.ListOptions{FieldSelector: selector})
			t.noteError(selector, err)
			if err == nil {
				t.note("found", len(list.Items))
			}
		}
		t.rawGet("/apis/shapes.example.com/v1/namespaces/NS/columns?limit=1", "application/json;as=Table;v=v1;g=meta.k8s.io")
	}},
	{name: "custom resources: lists that are maps, applied", managed: true, run: func(t *caseRun) {
		apply := func(manager, ports string) {
			o := t.object("{apiVersion: shapes.example.com/v1, kind: Collection, metadata: {name: a}, spec: {ports: [%s], tags: [%s]}}", ports, manager)
			_, err := t.resourceOf(o).Apply(t.ctx, "a", o, metav1.ApplyOptions{FieldManager: manager})
			t.noteError(manager, err)
		}
		apply("one", "{port: 80, name: a}")
		apply("two", "{port: 80, protocol: UDP}, {port: 81}")
		apply("three", "{port: 80, name: b}")
		apply("one", "{port: 82}")
	}},
	{name: "custom resources: changes that rules refuse", run: func(t *caseRun) {
		o := t.create("{apiVersion: shapes.example.com/v1, kind: Rule, metadata: {name: a}, spec: {low: 1, high: 2, class: a, size: 3}}")
		for _, spec := range []string{`{"low":3}`, `{"class":"b"}`, `{"class":null}`, `{"size":2}`, `{"size":4}`, `{"low":null}`, `{"names":["b"]}`, `{"high":0,"class":"c","size":0}`} {
			_, _ = t.resourceOf(o).Patch(t.ctx, "a", types.MergePatchType, []byte(`{"spec":`+spec+`}`), patchOptions)
		}
	}},
}
