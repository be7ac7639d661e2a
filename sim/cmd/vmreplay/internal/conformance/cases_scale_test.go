package conformance

import (
	"net/http"

	"k8s.io/apimachinery/pkg/types"
)

// scaleCases cover server-side apply of the scale subresource.
var scaleCases = []testCase{
	{name: "applied scale: built-in kind", managed: true, run: func(t *caseRun) {
		t.applyScales("/apis/apps/v1/namespaces/NS/deployments/a", `{apiVersion: apps/v1, kind: Deployment, metadata: {name: a},
		  spec: {replicas: 2, selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: i}]}}}}`)
	}},
	{name: "applied scale: custom resource", managed: true, run: func(t *caseRun) {
		t.applyScales("/apis/shapes.example.com/v1/scaleds/NS-a", `{apiVersion: shapes.example.com/v1, kind: Scaled, metadata: {name: NS-a}, spec: {replicas: 2}}`)
	}},
}

// applyScales lets several managers compete for the replicas of a parent, which asks for two.
func (t *caseRun) applyScales(path, parent string) {
	apply := func(target, body string) {
		t.raw(http.MethodPatch, path+target, body, "Content-Type", string(types.ApplyPatchType))
		t.raw(http.MethodGet, path, "")
	}
	applyScale := func(options, fields string) {
		apply("/scale?fieldManager="+options, "{apiVersion: autoscaling/v1, kind: Scale, "+fields+"}")
	}
	applyScale("one", "spec: {replicas: 3}") // the parent is missing
	apply("?fieldManager=author", parent)
	applyScale("one", "spec: {replicas: 3}") // conflicts with the author
	applyScale("one&force=true", "spec: {replicas: 3}")
	applyScale("one", "spec: {replicas: 3}") // writes nothing
	applyScale("two", "spec: {replicas: 3}") // shares the field
	applyScale("two", "spec: {replicas: 4}")
	applyScale("two&force=true&dryRun=All", "spec: {replicas: 4}")
	apply("?fieldManager=author", parent)
	applyScale("two&force=true", "spec: {replicas: 4}")
	applyScale("two", "spec: {replicas: -1}")
	applyScale("two", "spec: {other: 1}")
	applyScale("two", "metadata: {name: other}, spec: {replicas: 5}")
	apply("/scale?fieldManager=two", parent)
	applyScale("two", "metadata: {}") // the last owner gives the field up
	t.raw(http.MethodDelete, path, "")
}
