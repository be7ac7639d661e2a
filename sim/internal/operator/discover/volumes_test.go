package discover

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

func TestMountedVolumes(t *testing.T) {
	const volumes = `
- {name: settings, configMap: {name: settings}}
- {name: renamed, configMap: {name: settings, items: [{key: a, path: conf/main.yaml}, {key: absent, path: other}]}}
- {name: login, secret: {secretName: login}}
- {name: issued, secret: {secretName: issued, optional: true}}
- {name: nested, secret: {secretName: absent, items: [{key: tls.crt, path: server/tls.crt}]}}
- {name: both, projected: {sources: [{configMap: {name: settings, items: [{key: b, path: c}]}}, {secret: {name: login}}]}}
- {name: scratch, emptyDir: {}}
`
	all := make([]objects.RepositoryObject, 2)
	unmarshal := func(text string, into any) {
		t.Helper()
		if err := yaml.Unmarshal([]byte(text), into); err != nil {
			t.Fatal(err)
		}
	}
	unmarshal(`{kind: ConfigMap, metadata: {name: settings}, data: {a: one, b: two}}`, &all[0].Object)
	unmarshal(`{kind: Secret, metadata: {name: login}, stringData: {user: me, tls.crt: own}, data: {binary: /w==}}`, &all[1].Object)

	type files = map[string]string
	for name, test := range map[string]struct {
		mounts string
		want   agent.Pod
	}{
		"a ConfigMap":         {`[{name: settings, mountPath: /etc/shop}]`, agent.Pod{Files: files{"/etc/shop/a": "one", "/etc/shop/b": "two"}}},
		"one key":             {`[{name: settings, mountPath: /shop.yaml, subPath: b}]`, agent.Pod{Files: files{"/shop.yaml": "two"}}},
		"items":               {`[{name: renamed, mountPath: /shop}]`, agent.Pod{Files: files{"/shop/conf/main.yaml": "one"}}},
		"a folder of items":   {`[{name: renamed, mountPath: /shop, subPath: conf}]`, agent.Pod{Files: files{"/shop/main.yaml": "one"}}},
		"a Secret":            {`[{name: login, mountPath: /login}]`, agent.Pod{Files: files{"/login/user": "me"}, Certificates: []string{"/login"}}},
		"one key of a Secret": {`[{name: login, mountPath: /user, subPath: user}]`, agent.Pod{Files: files{"/user": "me"}}},
		"a certificate in single files": {
			`[{name: login, mountPath: /certs/tls.crt, subPath: tls.crt}, {name: login, mountPath: /certs/tls.key, subPath: tls.key}]`,
			agent.Pod{CertificateFiles: []string{"/certs/tls.crt", "/certs/tls.key"}},
		},
		"a certificate in a folder of items": {`[{name: nested, mountPath: /certs, subPath: server}]`, agent.Pod{Certificates: []string{"/certs"}}},
		"a Secret that the program creates": {
			`[{name: issued, mountPath: /certs}]`, agent.Pod{Certificates: []string{"/certs"}, Secrets: files{"issued": "/certs"}},
		},
		"one file of a Secret that the program creates": {
			`[{name: issued, mountPath: /certs/tls.crt, subPath: tls.crt}]`, agent.Pod{Certificates: []string{"/certs"}, Secrets: files{"issued": "/certs"}},
		},
		"a folder with the name of a certificate": {
			`[{name: login, mountPath: /ca.crt}]`, agent.Pod{Files: files{"/ca.crt/user": "me"}, Certificates: []string{"/ca.crt"}},
		},
		"a projection": {`[{name: both, mountPath: /p}]`, agent.Pod{Files: files{"/p/c": "two", "/p/user": "me"}, Certificates: []string{"/p"}}},
		"the inner mount wins, although it comes first": {
			`[{name: settings, mountPath: /o/a, subPath: b}, {name: scratch, mountPath: /o/b}, {name: settings, mountPath: /o}]`,
			agent.Pod{Files: files{"/o/a": "two", "/o/b/": ""}},
		},
		"a claim, /tmp and no path": {
			`[{name: claim, mountPath: /data}, {name: scratch, mountPath: /tmp}, {name: login, mountPath: ""}]`, agent.Pod{Files: files{"/data/": ""}},
		},
	} {
		w := &workloads.Workload{Deployment: &appsv1.Deployment{}, Container: &corev1.Container{}}
		unmarshal(volumes, &w.Deployment.Spec.Template.Spec.Volumes)
		unmarshal(test.mounts, &w.Container.VolumeMounts)
		got, _ := w.Pod(all)
		test.want.Namespace = "default"
		if diff := cmp.Diff(test.want, got, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
