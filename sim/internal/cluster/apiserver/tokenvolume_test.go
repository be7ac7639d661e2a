package apiserver

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

func TestTokenVolume(t *testing.T) {
	const (
		plain   = "containers: [{name: c, image: i}]"
		account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: default}, automountServiceAccountToken: false}"
		path    = "/var/run/secrets/kubernetes.io/serviceaccount"
		binding = "{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: p}, spec: {policyName: p}}"
	)
	policy := func(field, value string) []string {
		return []string{binding, `{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, metadata: {name: p}, spec: {reinvocationPolicy: Never,
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]},
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/spec/` + field + `", value: ` + value + `}]'}}]}}`}
	}
	for _, c := range []struct {
		name    string
		off     bool
		given   []string
		spec    string
		volumes string
		mounts  int
	}{
		{name: "without the option", off: true, spec: plain},
		{name: "every container", spec: plain + ", initContainers: [{name: i, image: i}]", volumes: "kube-api-access-token", mounts: 2},
		{name: "the pod declines", spec: plain + ", automountServiceAccountToken: false"},
		{name: "the account declines", given: []string{account}, spec: plain + ", serviceAccountName: robot"},
		{name: "the pod overrides its account", given: []string{account}, spec: plain + ", serviceAccountName: robot, automountServiceAccountToken: true",
			volumes: "kube-api-access-token", mounts: 1},
		{name: "a copied volume", spec: plain + ", volumes: [{name: kube-api-access-x2b4z}]", volumes: "kube-api-access-x2b4z", mounts: 1},
		{name: "the path is taken", spec: "volumes: [{name: own}], containers: [{name: c, image: i, volumeMounts: [{name: own, mountPath: " + path + "}]}]", volumes: "own", mounts: 1},
		{name: "a policy adds a volume", given: policy("volumes", `[{"name": "token"}]`), spec: plain, volumes: "token"},
		{name: "a policy changes another field", given: policy("hostname", `"h"`), spec: plain, volumes: "kube-api-access-token", mounts: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, write := range []func(*Server, map[string]any) (*Object, error){(*Server).Create, (*Server).Apply} {
				s := New(Options{Cluster: true, TokenVolumes: !c.off})
				for _, given := range c.given {
					mustCreate(t, s, given)
				}
				pod, err := write(s, object(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {"+c.spec+"}}"))
				if err != nil {
					t.Fatal(err)
				}
				var names []string
				for _, volume := range jsonobj.List(pod.Content(), "spec", "volumes") {
					names = append(names, jsonmap.Text(jsonmap.AsMap(volume), "name"))
				}
				mounts := strings.Count(string(pod.JSON()), `"mountPath":"`+path)
				if strings.Join(names, " ") != c.volumes || mounts != c.mounts {
					t.Errorf("want the volumes %q and %d mounts, got %s", c.volumes, c.mounts, pod.JSON())
				}
			}
		})
	}
}
