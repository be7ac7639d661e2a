package discover

import (
	"maps"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestRBACProblems(t *testing.T) {
	const (
		role       = "---\n{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: operator}, rules: [{apiGroups: ['*'], resources: ['*'], verbs: ['*']}]}\n"
		aggregated = "---\n{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: operator}, aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}}\n"
		file       = "deploy/operator.yaml"
	)
	binding := func(name, role, namespace string) string {
		return "---\n{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: " + name + "}, roleRef: {kind: ClusterRole, name: " + role +
			"}, subjects: [{kind: ServiceAccount, name: default, namespace: " + namespace + "}]}\n"
	}
	complete := operatorDeployment + role + binding("a", "operator", "default")
	for _, test := range []struct {
		name  string
		files map[string]string
		want  string
	}{
		{"a role with wildcards", map[string]string{file: complete}, ""},
		{"a default role", map[string]string{file: operatorDeployment + binding("a", "edit", "default")}, ""},
		{"no installation", nil, "no installation was found"},
		{"no roles", map[string]string{file: operatorDeployment}, "the installation has no roles"},
		{"no binding", map[string]string{file: operatorDeployment + role}, "no RoleBinding or ClusterRoleBinding names the ServiceAccount default/default"},
		{"a missing role beside one that exists", map[string]string{file: complete + binding("b", "gone", "default")}, ""},
		{"a missing role", map[string]string{file: operatorDeployment + binding("b", "gone", "default")}, "ClusterRoleBinding b refers to the ClusterRole gone, which does not exist"},
		{"another namespace", map[string]string{file: operatorDeployment + role + binding("b", "operator", "system")}, "names the ServiceAccount default in namespace system, but the program runs in namespace default"},
		{"an empty aggregation", map[string]string{file: operatorDeployment + aggregated + binding("a", "operator", "default")}, "aggregationRule selects no rules"},
		{"a binding in another folder", map[string]string{file: complete, "rbac/more.yaml": binding("b", "edit", "default")}, "the ClusterRoleBinding b in rbac/more.yaml also names the ServiceAccount"},
		{"a remote base", map[string]string{file: complete, "deploy/kustomization.yaml": "resources: [operator.yaml, 'https://example.invalid/roles.yaml']"}, "a part of the installation is missing"},
		{"roles behind a chart value", map[string]string{
			"chart/Chart.yaml": "{apiVersion: v2, name: operator, version: 1.0.0}", "chart/values.yaml": "rbac: {create: false, pspEnabled: false}",
			"chart/templates/operator.yaml": strings.Replace(operatorDeployment, "name: operator", "name: {{ .Release.Name }} ", 1),
			"chart/templates/roles.yaml":    "{{ if .Values.rbac.create }}\n" + role + binding("a", "operator", "operator") + "{{ end }}",
		}, "the installation has no roles\nthe chart chart creates some of its roles or bindings only with rbac.create=true"},
	} {
		t.Run(test.name, func(t *testing.T) {
			files := map[string]string{"go.mod": "module operator.example\n", "main.go": mainFile}
			maps.Copy(files, test.files)
			o, err := Find(testfiles.New(t, files), Options{})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(o.RBACProblems(o.Pod), "\n"); !strings.Contains(got, test.want) || test.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if broken := o.BrokenBindings(o.Pod); test.want == "" && len(broken) != strings.Count(test.files[file], "gone") {
				t.Errorf("want only the binding of the missing role to be broken, got %v", broken)
			}
		})
	}
}
