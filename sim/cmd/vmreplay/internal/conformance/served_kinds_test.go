package conformance

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/util/cert"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
)

// servedKinds has a valid object of every built-in kind in every served version, and of two custom kinds. The format
// is that of builtins. NS is the case's namespace, and a row has a name only if the kind restricts its names.
// knownDifferences lists where the servers disagree, under "verbs of" and the row's version and kind.
var servedKinds = append(slices.Clone(builtins),
	`v1 Event {involvedObject: {kind: Pod, namespace: NS, name: p}, reason: Tested, message: text, type: Normal}`,
	`v1 Namespace {}`,
	`v1 Node {spec: {taints: [{key: a, effect: NoSchedule}]}}`,
	`v1 ResourceQuota {spec: {hard: {pods: "20"}}}`,
	`admissionregistration.k8s.io/v1 MutatingAdmissionPolicy {spec: {reinvocationPolicy: Never, matchConstraints: {resourceRules: [NOTHING]},
	  mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{}"}}]}}`,
	`admissionregistration.k8s.io/v1 MutatingAdmissionPolicyBinding {spec: {policyName: p}}`,
	`apiextensions.k8s.io/v1 CustomResourceDefinition {metadata: {name: toys.NS.example.com}, spec: {group: NS.example.com, scope: Namespaced,
	  names: {kind: Toy, plural: toys}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object,
	  properties: {size: {type: integer, default: 1, nullable: false}}}}}]}}`,
	`apiregistration.k8s.io/v1 APIService {metadata: {name: v1.NS.example.com}, spec: {group: NS.example.com, version: v1, groupPriorityMinimum: 100, versionPriority: 10}}`,
	`apps/v1 ControllerRevision {data: {spec: {a: 1}}, revision: 1}`,
	`autoscaling/v1 HorizontalPodAutoscaler {spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, maxReplicas: 3, targetCPUUtilizationPercentage: 50}}`,
	`certificates.k8s.io/v1 ClusterTrustBundle {spec: {trustBundle: AUTHORITY}}`,
	`certificates.k8s.io/v1 PodCertificateRequest {spec: {signerName: example.com/s, podName: p, podUID: p, serviceAccountName: s, serviceAccountUID: s,
	  nodeName: node, nodeUID: node, stubPKCS10Request: STUB}}`,
	`events.k8s.io/v1 Event {regarding: {kind: Pod, namespace: NS, name: p}, reason: Tested, note: text, type: Normal, action: Test,
	  eventTime: "2024-01-01T00:00:00.000001Z", reportingController: example.com/c, reportingInstance: i}`,
	`flowcontrol.apiserver.k8s.io/v1 FlowSchema {spec: {priorityLevelConfiguration: {name: catch-all}, matchingPrecedence: 9000}}`,
	`flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration {spec: {type: Limited, limited: {nominalConcurrencyShares: 1, limitResponse: {type: Reject}}}}`,
	`networking.k8s.io/v1 IPAddress {metadata: {name: 192.0.2.1}, spec: {parentRef: {group: example.com, resource: toys, name: a}}}`,
	`networking.k8s.io/v1 ServiceCIDR {spec: {cidrs: [198.51.100.0/24]}}`,
	`resource.k8s.io/v1 DeviceTaintRule {spec: {deviceSelector: {driver: example.com}, taint: {key: a, effect: NoSchedule, timeAdded: "2024-01-01T00:00:00Z"}}}`,
	`resource.k8s.io/v1 ResourceClaimTemplate {spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: d}}]}}}}`,
	`resource.k8s.io/v1 ResourceSlice {spec: {driver: example.com, nodeName: node, pool: {name: p, generation: 1, resourceSliceCount: 1}, devices: [{name: d}]}}`,
	`storage.k8s.io/v1 VolumeAttributesClass {driverName: example.com, parameters: {a: b}}`,
	`storagemigration.k8s.io/v1 StorageVersionMigration {spec: {resource: {group: none.example.com, resource: none}}}`,

	// These kinds are not stored.
	`v1 Binding {metadata: {name: absent}, target: {kind: Node, name: node}}`,
	`v1 ComponentStatus {metadata: {name: absent}}`,
	`authentication.k8s.io/v1 SelfSubjectReview {}`,
	`authentication.k8s.io/v1 TokenReview {spec: {token: none}}`,
	`authorization.k8s.io/v1 LocalSubjectAccessReview {spec: {groups: ["system:masters"], resourceAttributes: {namespace: NS, verb: get, resource: pods}}}`,
	`authorization.k8s.io/v1 SelfSubjectAccessReview {spec: {resourceAttributes: {verb: get, resource: pods}}}`,
	`authorization.k8s.io/v1 SelfSubjectRulesReview {spec: {namespace: NS}}`,
	`authorization.k8s.io/v1 SubjectAccessReview {spec: {groups: ["system:masters"], resourceAttributes: {verb: get, resource: pods}}}`,

	// The first custom kind is namespaced, and the second is cluster-scoped.
	`shapes.example.com/v1 Bare {spec: {a: {b: [1, x]}}}`,
	`shapes.example.com/v1 Scaled {spec: {replicas: 2}}`,
)

// kindOfRow returns the version and kind with which a row begins, as in "apps/v1 Deployment".
func kindOfRow(row string) string {
	kind, _, _ := strings.Cut(row, " {")
	return kind
}

func certificateAuthority() string {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		panic(err)
	}
	authority, err := cert.NewSelfSignedCACert(cert.Config{CommonName: "a"}, key)
	if err != nil {
		panic(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: cert.CertificateBlockType, Bytes: authority.Raw}))
}

// stubRequest returns a certificate request that has nothing but a key.
func stubRequest() []byte {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		panic(err)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		panic(err)
	}
	return der
}

// TestEveryServedKind runs the cases of servedKinds on the simulated server, without a real one to compare with.
func TestEveryServedKind(t *testing.T) {
	s := simulated(t)
	t.Run("has a row", func(t *testing.T) {
		_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(s.config).ServerGroupsAndResources()
		if err != nil {
			t.Fatal(err)
		}
		served := []string{"shapes.example.com/v1 Bare", "shapes.example.com/v1 Scaled"}
		for _, list := range lists {
			for _, r := range list.APIResources {
				group := schema.FromAPIVersionAndKind(list.GroupVersion, r.Kind).Group
				if builtin.Scheme.IsGroupRegistered(group) && !strings.Contains(r.Name, "/") {
					served = append(served, list.GroupVersion+" "+r.Kind)
				}
			}
		}
		var rows []string
		for _, row := range servedKinds {
			rows = append(rows, kindOfRow(row))
		}
		slices.Sort(served)
		slices.Sort(rows)
		if diff := cmp.Diff(served, rows); diff != "" {
			t.Errorf("want one row of servedKinds for each kind (-served +rows):\n%s", diff)
		}
	})
	for i, c := range verbCases() {
		t.Run(c.name, func(t *testing.T) { transcriptOf(t, s, c, namespaceOf(i)) })
	}
}
