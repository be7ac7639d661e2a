package conformance

import (
	"context"
	"net/http"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

// releaseCases have results that depend on the version of Kubernetes.
var releaseCases = []testCase{
	{name: "release: version", run: func(t *caseRun) {
		t.rec.pause()
		info := need(t.kube.Discovery().ServerVersion())(t)
		t.rec.resume()
		t.note("version", info.Major+"."+info.Minor)
	}},
	{name: "release: served kinds", run: func(t *caseRun) {
		for _, path := range []string{
			"admissionregistration.k8s.io/v1/mutatingadmissionpolicies", "certificates.k8s.io/v1/clustertrustbundles",
			"resource.k8s.io/v1/devicetaintrules", "storagemigration.k8s.io/v1/storageversionmigrations",
		} {
			t.rec.pause()
			code, _ := t.rawGet("/apis/"+path, "application/json")
			t.rec.resume()
			t.note(path, code)
		}
	}},
	{name: "release: gated validation", run: func(t *caseRun) {
		t.noteValidity(`{apiVersion: v1, kind: Service, metadata: {name: 1st}, spec: {type: ExternalName, externalName: example.com}}`)
		t.noteValidity(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {egress: [{to: [{ipBlock: {cidr: 192.0.2.5/24}}]}]}}`)
		t.noteValidity(`{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {minReplicas: 0, maxReplicas: 1,
		  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d},
		  metrics: [{type: External, external: {metric: {name: m}, target: {type: Value, value: "1"}}}]}}`)
	}},
	{name: "release: gated fields", run: func(t *caseRun) {
		t.dryCreate(`{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i}], hostnameOverride: h}}`)
		t.dryCreate(`{apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {containers: [{name: c, image: i}], volumes: [{name: v, image: {reference: i}}]}}`)
		t.dryCreate(statefulSetYAML, `updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 2}}`)
	}},
	{name: "release: claim template without accessModes", run: func(t *caseRun) {
		t.dryCreate(statefulSetYAML, `volumeClaimTemplates: [{metadata: {name: v}, spec: {resources: {requests: {storage: 1Gi}}}}]`)
	}},
	{name: "release: CEL libraries", run: func(t *caseRun) {
		const rule = "[2, 1].sort()[0] == 1"
		t.noteValidity(`{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: NS},
		  spec: {matchConstraints: {resourceRules: [%s]}, validations: [{expression: %q}]}}`, noKindRule, rule)
		t.noteValidity(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: toys.NS.example.com}, spec: {group: NS.example.com,
		  scope: Cluster, names: {kind: Toy, plural: toys}, versions: [{name: v1, served: true, storage: true,
		  schema: {openAPIV3Schema: {type: object, x-kubernetes-validations: [{rule: %q}]}}}]}}`, rule)
	}},
	{name: "release: topology labels of a bound pod", run: func(t *caseRun) {
		t.rec.pause()
		node := t.create(`{apiVersion: v1, kind: Node, metadata: {name: NS, labels: {topology.kubernetes.io/zone: z}}}`)
		labels := t.labelsOfBoundPod(node.GetName())
		t.raw(http.MethodDelete, t.pathOf(node), "")
		t.rec.resume()
		t.note("labels", labels)
	}},
}

// labelsOfBoundPod returns the labels of a pod after its binding to a new node in a zone. The real admission plugin
// reads nodes from an informer, so pods are bound until one gets the zone, if the version has the plugin.
func (t *caseRun) labelsOfBoundPod(node string) (labels map[string]string) {
	const firstMinorWithPlugin = 35
	info := need(t.kube.Discovery().ServerVersion())(t)
	minor := need(strconv.Atoi(info.Minor))(t)
	attempts := 0
	t.ok(wait.PollUntilContextTimeout(t.ctx, 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		attempts++
		name := "p" + strconv.Itoa(attempts)
		t.create(podYAML, name)
		t.bind(name, node)
		labels = need(t.pods().Get(ctx, name, metav1.GetOptions{}))(t).GetLabels()
		return minor < firstMinorWithPlugin || labels["topology.kubernetes.io/zone"] != "", nil
	}))
	return labels
}

const statefulSetYAML = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: s}, spec: {selector: {matchLabels: {app: x}},
  template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: i}]}}, %s}}`

// dryCreate records the response to the dry run of a create, which may fail.
func (t *caseRun) dryCreate(format string, args ...any) {
	t.tb.Helper()
	o := t.object(format, args...)
	_, _ = t.resourceOf(o).Create(t.ctx, o, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
}

// noteValidity is like dryCreate, but records only the error.
func (t *caseRun) noteValidity(format string, args ...any) {
	t.tb.Helper()
	o := t.object(format, args...)
	t.rec.pause()
	_, err := t.resourceOf(o).Create(t.ctx, o, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	t.rec.resume()
	t.noteError(o.GetKind(), err)
}
