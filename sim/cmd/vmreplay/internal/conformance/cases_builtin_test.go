package conformance

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

// builtins are small valid objects of the kinds that controllers write, each as "VERSION KIND
// FIELDS". The generated cases are derived from them.
var builtins = []string{
	`v1 ConfigMap {data: {a: "1"}, binaryData: {b: MQ==}, immutable: false}`,
	`v1 Endpoints {subsets: [{addresses: [{ip: 10.1.2.3, nodeName: node}], ports: [{name: p, port: 80, protocol: TCP}]}]}`,
	`v1 LimitRange {spec: {limits: [{type: Container, default: {cpu: "1"}, defaultRequest: {cpu: 100m}}]}}`,
	`v1 PersistentVolume {spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /a}, storageClassName: s}}`,
	`v1 PersistentVolumeClaim {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: s}}`,
	`v1 Pod {spec: {restartPolicy: Always, containers: [{name: c, image: i, ports: [{containerPort: 80}], env: [{name: A, value: b}], securityContext: {privileged: true}}]}}`,
	`v1 PodTemplate {TEMPLATE}`,
	`v1 ReplicationController {spec: {replicas: 1, selector: {app: x}, TEMPLATE}}`,
	`v1 Secret {type: Opaque, data: {a: MQ==}, stringData: {b: text}}`,
	`v1 Service {spec: {type: NodePort, selector: {app: x}, ports: [{name: p, port: 80, targetPort: http}]}}`,
	`v1 ServiceAccount {automountServiceAccountToken: false, imagePullSecrets: [{name: s}]}`,
	`apps/v1 DaemonSet {spec: {SELECTOR, TEMPLATE, updateStrategy: {type: OnDelete}}}`,
	`apps/v1 Deployment {spec: {replicas: 2, SELECTOR, TEMPLATE, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 25%}}}}`,
	`apps/v1 ReplicaSet {spec: {replicas: 2, SELECTOR, TEMPLATE}}`,
	`apps/v1 StatefulSet {spec: {replicas: 2, serviceName: s, SELECTOR, TEMPLATE, podManagementPolicy: Parallel}}`,
	`autoscaling/v2 HorizontalPodAutoscaler {spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, minReplicas: 1, maxReplicas: 3,
	  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}`,
	`batch/v1 CronJob {spec: {schedule: "* * * * *", concurrencyPolicy: Forbid, jobTemplate: {spec: {ONCE}}}}`,
	`batch/v1 Job {spec: {parallelism: 1, completions: 2, backoffLimit: 3, ONCE}}`,
	`certificates.k8s.io/v1 CertificateSigningRequest {spec: {signerName: example.com/s, usages: [client auth], request: REQUEST}}`,
	`coordination.k8s.io/v1 Lease {spec: {holderIdentity: a, leaseDurationSeconds: 15, leaseTransitions: 1}}`,
	`discovery.k8s.io/v1 EndpointSlice {addressType: IPv4, endpoints: [{addresses: [10.1.2.3], conditions: {ready: true}}], ports: [{name: p, port: 80}]}`,
	`networking.k8s.io/v1 Ingress {spec: {ingressClassName: c, rules: [{host: a.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: s, port: {number: 80}}}}]}}]}}`,
	`networking.k8s.io/v1 IngressClass {spec: {controller: example.com/c}}`,
	`networking.k8s.io/v1 NetworkPolicy {spec: {podSelector: {matchLabels: {app: x}}, policyTypes: [Ingress], ingress: [{ports: [{port: 80}], from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]}}`,
	`policy/v1 PodDisruptionBudget {spec: {minAvailable: 50%, SELECTOR}}`,
	`rbac.authorization.k8s.io/v1 Role {rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}`,
	`rbac.authorization.k8s.io/v1 RoleBinding {roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: r}, subjects: [{kind: ServiceAccount, name: a, namespace: b}]}`,
	`rbac.authorization.k8s.io/v1 ClusterRole {rules: [{nonResourceURLs: [/a], verbs: [get]}]}`,
	`rbac.authorization.k8s.io/v1 ClusterRoleBinding {roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: r}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: a}]}`,
	`scheduling.k8s.io/v1 PriorityClass {value: 5, preemptionPolicy: Never, description: d}`,
	`node.k8s.io/v1 RuntimeClass {handler: h, overhead: {podFixed: {cpu: 10m}}}`,
	`storage.k8s.io/v1 CSIDriver {spec: {attachRequired: true, volumeLifecycleModes: [Persistent]}}`,
	`storage.k8s.io/v1 CSINode {spec: {drivers: [{name: d, nodeID: node, topologyKeys: [a]}]}}`,
	`storage.k8s.io/v1 CSIStorageCapacity {storageClassName: s, capacity: 1Gi}`,
	`storage.k8s.io/v1 StorageClass {provisioner: example.com/p, parameters: {a: b}, reclaimPolicy: Retain, volumeBindingMode: Immediate}`,
	`storage.k8s.io/v1 VolumeAttachment {spec: {attacher: a, nodeName: node, source: {persistentVolumeName: v}}}`,
	`admissionregistration.k8s.io/v1 MutatingWebhookConfiguration {WEBHOOKS}`,
	`admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration {WEBHOOKS}`,
	`admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy {spec: {failurePolicy: Fail, matchConstraints: {resourceRules: [NOTHING]}, validations: [{expression: "object.a == 1", message: m}]}}`,
	`admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding {spec: {policyName: p, validationActions: [Deny]}}`,
	`resource.k8s.io/v1 DeviceClass {spec: {selectors: [{cel: {expression: "true"}}]}}`,
	`resource.k8s.io/v1 ResourceClaim {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: d, count: 1, allocationMode: ExactCount}}]}}}`,
}

const noKindRule = "{apiGroups: [none.example.com], apiVersions: [v1], resources: [none], operations: [CREATE]}"

// parts expands the placeholders in builtins. The webhook rules match kinds that no other case
// uses, because kube-apiserver would call the webhooks.
var parts = strings.NewReplacer(
	"SELECTOR", "selector: {matchLabels: {app: x}}",
	"TEMPLATE", "template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: i}]}}",
	"ONCE", "template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}",
	"WEBHOOKS", "webhooks: [{name: a.example.com, sideEffects: None, admissionReviewVersions: [v1], timeoutSeconds: 5, clientConfig: {url: 'https://example.com/a'}, rules: ["+noKindRule+"]}]",
	"NOTHING", noKindRule,
	"AUTHORITY", strconv.Quote(certificateAuthority()),
	"STUB", base64.StdEncoding.EncodeToString(stubRequest()),
	"REQUEST", base64.StdEncoding.EncodeToString(certificateRequest()),
)

// parseRow returns the object that a row in the format of builtins describes.
func parseRow(text string) map[string]any {
	version, rest, _ := strings.Cut(parts.Replace(text), " ")
	kind, fields, _ := strings.Cut(rest, " ")
	valid := map[string]any{}
	if err := yaml.Unmarshal([]byte(fields), &valid); err != nil {
		panic(kind + ": " + err.Error())
	}
	valid["apiVersion"], valid["kind"] = version, kind
	return valid
}

// generatedCases returns test cases that change every field of every object in builtins in each way
// that fits the field's type. Both servers must give the same response to a create and to an update
// with the change.
func generatedCases() (cases []testCase) {
	var all []map[string]any
	for _, text := range builtins {
		all = append(all, parseRow(text))
	}
	for _, valid := range append(all, shapes()...) {
		version, kind := valid["apiVersion"].(string), valid["kind"].(string)
		delete(valid, "apiVersion")
		delete(valid, "kind")
		add := func(name string, run func(*caseRun, maker)) {
			cases = append(cases, testCase{name: "generated " + kind + "/" + name, variation: name != "life", run: func(t *caseRun) {
				run(t, func(name string, content map[string]any) *unstructured.Unstructured {
					o := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
					o.SetAPIVersion(version)
					o.SetKind(kind)
					o.SetName(t.named(name))
					return o
				})
			}})
		}
		add("life", func(t *caseRun, build maker) { lifecycle(t, build("a", valid)) })
		for _, v := range variants(valid) {
			add(v.name, func(t *caseRun, build maker) {
				r := t.resourceOf(build("", valid))
				_, _ = r.Create(t.ctx, build("a", v.content), metav1.CreateOptions{DryRun: []string{"All"}})
				_, err := r.Create(t.ctx, build("b", valid), createOptions)
				t.ok(err)
				_, _ = r.Update(t.ctx, build("b", v.content), updateOptions)
				_ = r.Delete(t.ctx, t.named("b"), metav1.DeleteOptions{})
			})
		}
	}
	return cases
}

// A maker builds an object of a case's kind.
type maker = func(name string, content map[string]any) *unstructured.Unstructured

// lifecycle runs the operations that every kind supports.
func lifecycle(t *caseRun, o *unstructured.Unstructured) {
	r := t.resourceOf(o)
	name := o.GetName()
	unknown := o.DeepCopy()
	unknown.Object["unknown"] = "x"
	for _, validation := range []string{"Strict", "Ignore"} {
		_, _ = r.Create(t.ctx, unknown, metav1.CreateOptions{DryRun: []string{"All"}, FieldValidation: validation})
	}
	_, err := r.Create(t.ctx, o, createOptions)
	t.ok(err)
	for _, patch := range []string{`{"status":{"replicas":1,"conditions":[]}}`, `{"metadata":{"labels":{"a":"b"},"finalizers":["example.com/hold"]}}`, `{"spec":null}`} {
		for _, below := range [][]string{nil, {"status"}} {
			_, _ = r.Patch(t.ctx, name, types.MergePatchType, []byte(patch), patchOptions, below...)
		}
	}
	_ = r.Delete(t.ctx, name, metav1.DeleteOptions{})
	_, _ = r.Patch(t.ctx, name, types.JSONPatchType, []byte(`[{"op":"remove","path":"/metadata/finalizers"}]`), patchOptions)
	_, _ = r.Get(t.ctx, name, metav1.GetOptions{})
}

type variant struct {
	name    string // describes the change, as in "spec.replicas=-1"
	content map[string]any
}

// variants returns copies of an object, each with one field removed or changed.
func variants(valid map[string]any) (all []variant) {
	var walk func(at string, value any, set func(any))
	walk = func(at string, value any, set func(any)) {
		for _, other := range invalidValues(value) {
			set(other)
			all = append(all, variant{fmt.Sprintf("%s=%v", at, other), runtime.DeepCopyJSON(valid)})
		}
		set(value)
		switch x := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(x)) {
				walk(at+"."+key, x[key], func(v any) { x[key] = v })
			}
		case []any:
			for i := range x {
				walk(fmt.Sprintf("%s.%d", at, i), x[i], func(v any) { x[i] = v })
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(valid)) {
		walk(key, valid[key], func(v any) { valid[key] = v })
	}
	return all
}

// invalidValues returns possibly invalid replacements for a valid value.
func invalidValues(value any) []any {
	switch x := value.(type) {
	case map[string]any:
		return []any{nil, "text"}
	case []any:
		return []any{nil, append(slices.Clone(x), x...)}
	case bool:
		return []any{nil, !x}
	case string:
		return []any{nil, "", "-a b", float64(7)}
	}
	return []any{nil, float64(-1), "text"}
}
