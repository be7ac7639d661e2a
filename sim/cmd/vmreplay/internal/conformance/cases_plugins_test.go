package conformance

import (
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// pluginCases cover kube-apiserver's built-in admission plug-ins and per-kind rules beyond
// validation.
var pluginCases = []testCase{
	throughClients("plug-ins: pod security", func(c *clients) {
		c.ns += "-safe" // a new namespace, labeled from the start: a real server reads the labels from a cache
		const namespace = `{apiVersion: v1, kind: Namespace, metadata: {name: NS, labels: {pod-security.kubernetes.io/enforce: %s, pod-security.kubernetes.io/warn: restricted}}}`
		c.post(namespace, "strict")
		c.post(namespace, "baseline")
		c.post(podWithSpec, "a", "hostPID: true")
		c.post(podWithSpec, "b", "")
		c.noteResult(c.typed.AppsV1().Deployments(c.ns).Create(c.ctx, deploymentOf("a"), createOptions))
		c.noteResult(c.typed.CoreV1().Pods(c.ns).Patch(c.ctx, "b", types.MergePatchType,
			[]byte(`{"spec":{"ephemeralContainers":[{"name":"e","image":"i","securityContext":{"privileged":true}}]}}`), patchOptions, "ephemeralcontainers"))
	}),
	throughClients("plug-ins: runtime class", func(c *clients) {
		c.post(podWithSpec, "a", "runtimeClassName: NS")
		c.post(podWithSpec, "a", "overhead: {cpu: '1'}")
		c.post(`{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: NS}, handler: h, overhead: {podFixed: {cpu: '1'}},
  scheduling: {nodeSelector: {box: a}, tolerations: [{key: box, operator: Exists}]}}`)
		c.post(podWithSpec, "a", "runtimeClassName: NS, nodeSelector: {box: b}")
		c.post(podWithSpec, "a", "runtimeClassName: NS")
	}),
	throughClients("plug-ins: a protected namespace", func(c *clients) {
		c.noteResult(nil, c.typed.CoreV1().Namespaces().Delete(c.ctx, "default", metav1.DeleteOptions{}))
	}),
	throughClients("warnings of a kind's rules", func(c *clients) {
		for range 2 { // a rejection carries warnings too
			c.post(podWithSpec, "a", "nodeSelector: {beta.kubernetes.io/os: linux}")
		}
	}),
	{name: "Binding objects and their dry runs", run: func(t *caseRun) {
		t.create(podYAML, "p")
		for _, path := range []string{"pods/other/binding", "pods/p/binding?dryRun=All", "bindings?dryRun=All", "bindings", "bindings"} {
			t.raw(http.MethodPost, "/api/v1/namespaces/NS/"+path, `{"metadata":{"name":"p"},"target":{"name":"n"}}`, "Content-Type", "application/json")
			t.rawGet("/api/v1/namespaces/NS/pods/p", "application/json")
		}
	}},
	{name: "resize", run: func(t *caseRun) {
		t.create(`{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: '1'}}}]}}`)
		for _, reported := range []string{"null", "{}"} {
			t.patch(t.pods(), "p", types.MergePatchType, `{"status":{"containerStatuses":[{"name":"c","state":{"running":{}},"resources":`+reported+`}]}}`, "status")
			t.patch(t.pods(), "p", types.StrategicMergePatchType, `{"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"2"}}}]}}`, "resize")
		}
	}},
	{name: "metadata-only protobuf", run: func(t *caseRun) {
		for _, text := range []string{podYAML, vmimYAML} {
			const accept = "application/vnd.kubernetes.protobuf;g=meta.k8s.io;v=v1;as=PartialObjectMetadata"
			o := t.create(text, "a")
			t.rawGet(t.pathOf(o), accept)
			t.rawGet(t.collectionOf(o), accept+"List")
		}
	}},
}

const podWithSpec = `{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: [{name: c, image: i}], %s}}`

// post creates an object and records the result.
func (c *clients) post(format string, args ...any) {
	o := c.object(format, args...)
	at := endpoints[o.GetAPIVersion()+" "+o.GetKind()]
	if at.namespaced {
		o.SetNamespace(c.ns)
	}
	c.noteResult(c.dynamic.Resource(o.GroupVersionKind().GroupVersion().WithResource(at.plural)).Namespace(o.GetNamespace()).Create(c.ctx, o, createOptions))
}
