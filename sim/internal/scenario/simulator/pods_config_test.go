package simulator_test

import (
	"fmt"
	"testing"
)

func configAt(at, kind, content string) string {
	return fmt.Sprintf("{at: %s, apply: {apiVersion: v1, kind: %s, metadata: {namespace: default, name: conf}, %s}}", at, kind, content)
}

func TestPodsWaitForConfiguration(t *testing.T) {
	mounts := func(volume string) string {
		return podAt("1s", "a", "containers: [{name: c, image: db, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, "+volume+"}, {name: idle, secret: {secretName: idle}}]")
	}
	reads := func(env string) string {
		return podAt("1s", "a", "containers: [{name: c, image: db, "+env+"}, {name: d, image: log}]")
	}
	for _, c := range []struct {
		name, pods string
		events     []string
		want       string
	}{
		{"a volume comes late", "[]", []string{mounts("secret: {secretName: conf}"), configAt("10s", "Secret", "")}, `
1 Pending db=ContainerCreating
16 Pending db=ContainerCreating
18 Running Ready db=runs`},
		{"a file never comes", "{startWithout: [other]}", []string{
			configAt("0s", "ConfigMap", "data: {a: b}"), mounts("projected: {sources: [{configMap: {name: conf, items: [{key: k, path: k}]}}]}"), podDeletedAt("50s"),
		}, `
1 Pending db=ContainerCreating
50 Failed db=ContainerCreating`},
		{"a binary file", "[]", []string{configAt("0s", "ConfigMap", "binaryData: {k: YQ==}"), mounts("configMap: {name: conf, items: [{key: k, path: k}]}")}, "\n3 Running Ready db=runs"},
		{"optional", "[]", []string{mounts("configMap: {name: conf, optional: true}")}, "\n3 Running Ready db=runs"},
		{"startWithout matches", `{startWithout: ["c*"]}`, []string{mounts("configMap: {name: conf}")}, "\n3 Running Ready db=runs"},
		{"startWithout needs no pod", `{startWithout: ["*"]}`, nil, ""},
		{"a variable holds back its container alone", "[]", []string{
			reads("env: [{name: K, valueFrom: {secretKeyRef: {name: conf, key: k}}}]"), configAt("15s", "Secret", ""), configAt("35s", "Secret", `stringData: {k: ""}`),
		}, `
1 Pending db=ContainerCreating log=ContainerCreating
1 Pending db=CreateContainerConfigError log=ContainerCreating
3 Pending db=CreateContainerConfigError log=runs
21 Pending db=CreateContainerConfigError log=runs
43 Running Ready db=runs log=runs`},
		{"gone before a restart", "{match: app=db, fails: {after: 10s, times: 1}}", []string{
			configAt("0s", "ConfigMap", ""), reads("envFrom: [{configMapRef: {name: conf}}]"), "{at: 5s, delete: {kind: ConfigMap, name: default/conf}}",
		}, `
3 Running Ready db=runs log=runs
14 Running db=ContainerCreating log=ContainerCreating
14 Running db=CreateContainerConfigError log=ContainerCreating
16 Running db=CreateContainerConfigError log=runs+`},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := runPods(t, "[kubelet]", c.pods, c.events...)
			if got := podStatuses(r); got != c.want || r.Red() {
				t.Errorf("want%s\ngot%s\nfailed: %v", c.want, got, r.Failed())
			}
		})
	}
}
