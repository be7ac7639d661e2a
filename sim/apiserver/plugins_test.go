package apiserver

import (
	"strings"
	"testing"
)

// Whether a controller creates an object or a user applies it, the plug-ins have their say.
func TestPlugins(t *testing.T) {
	const (
		pod      = "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {containers: [{name: c, image: i}], "
		priority = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 7, globalDefault: true, metadata: {name: "
		limits   = "{apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: '1'}}]}, metadata: {name: l, namespace: "
	)
	for _, c := range []struct{ given, written, want string }{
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
			s := New(Options{Cluster: true})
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
