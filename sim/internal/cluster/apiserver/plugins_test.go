package apiserver

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
)

// Admission plugins run both when a controller creates an object and when a user applies one.
func TestPlugins(t *testing.T) {
	const (
		pod      = "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {containers: [{name: c, image: i}], "
		priority = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 7, globalDefault: true, metadata: {name: "
		limits   = "{apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: '1'}}]}, metadata: {name: l, namespace: "
		secure   = "{apiVersion: v1, kind: Namespace, metadata: {name: safe, labels: {pod-security.kubernetes.io/enforce: "
		exposed  = "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: safe}, spec: {hostPID: true}}"
		sandbox  = "{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: box}, handler: h, overhead: {podFixed: {cpu: '1'}}}"
		account  = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: default}, imagePullSecrets: [{name: key}]}"
	)
	for _, c := range []struct{ given, written, want string }{
		{secure + "baseline}}}", exposed, `violates PodSecurity "baseline:latest": host namespaces`},
		{secure + "privileged}}}", exposed, `"hostPID":true`},
		{sandbox, secure + "strict}}}", "must be one of privileged, baseline, restricted"},
		{sandbox, pod + "runtimeClassName: box}}", `"overhead":{"cpu":"1"}`},
		{account, pod + "runtimeClassName: box}}", `RuntimeClass "box" not found`},
		{account, pod + "serviceAccountName: robot}}", `"imagePullSecrets":[{"name":"key"}]`},
		{sandbox, pod + "serviceAccountName: robot}}", `error looking up service account default/robot: serviceaccount "robot" not found`},
		{priority + "usual}}", pod + "}}", `"priority":7,"priorityClassName":"usual"`},
		{priority + "usual}}", pod + "priorityClassName: system-node-critical}}", `"priority":2000001000`},
		{priority + "usual}}", pod + "priorityClassName: none}}", "no PriorityClass with name none was found"},
		{priority + "usual}}", priority + "other}}", "Only one default can exist"},
		{limits + "default}}", pod + "}}", `"resources":{"limits":{"cpu":"1"},"requests":{"cpu":"1"}}`},
		{limits + "default}}", pod + "initContainers: [{name: i, image: i, resources: {limits: {cpu: '2'}}}]}}", "maximum cpu usage per Container is 1"},
		{limits + "kube-system}}", pod + "}}", `"resources":{}`},
		{`{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: edge, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}, spec: {controller: example.com/edge}}`,
			"{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a, namespace: default}, spec: {rules: [{host: a.example}]}}", `"ingressClassName":"edge"`},
		{`{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}, provisioner: disks.example}`,
			"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a, namespace: default}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}", `"storageClassName":"disks"`},
	} {
		for _, write := range []func(*Server, map[string]any) (*Object, error){(*Server).Create, (*Server).Apply} {
			s := New(Options{Cluster: true, ServiceAccounts: true})
			mustCreate(t, s, c.given)
			var got string
			if o, err := write(s, object(t, c.written)); err != nil {
				got = err.Error()
			} else {
				got = string(o.JSON())
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("%s: want %s in %s", c.written, c.want, got)
			}
		}
	}
}

func TestPluginResultsAreCached(t *testing.T) {
	var specs []any
	for range 2 {
		s := New(Options{Cluster: true})
		pod := object(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {priorityClassName: system-node-critical}}")
		if err := s.admission.RunPlugins(s.catalog.ByKind["Pod"], pod, nil, params.WriteOptions{}, true); err != nil {
			t.Fatal(err)
		}
		specs = append(specs, pod["spec"])
	}
	if !jsonmap.Identical(specs[0], specs[1]) {
		t.Error("want the second result from the cache")
	}
}
