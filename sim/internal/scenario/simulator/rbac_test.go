package simulator_test

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// webRoles lets the ServiceAccount system/web delete ConfigMaps in its namespace.
const webRoles = `{apiVersion: v1, kind: ServiceAccount, metadata: {name: web, namespace: system}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: web}, rules: [{apiGroups: [""], resources: [configmaps], verbs: [delete]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: web}, roleRef: {kind: Role, name: web}, subjects: [{kind: ServiceAccount, name: web}]}
`

const enforced = "enforce: true, manifests: [roles], serviceAccounts: {web: system/web}"

// A webClient sends requests for the program under test.
type webClient struct {
	kubernetes.Interface
	ctx context.Context
	log logr.Logger
}

func (c webClient) read() error {
	_, err := c.CoreV1().Secrets("system").Get(c.ctx, "a", metav1.GetOptions{})
	return err
}

func (c webClient) readEvery(interval time.Duration) error {
	for range 4 {
		_ = c.read()
		time.Sleep(interval)
	}
	return nil
}

func (c webClient) delete(namespace string) error {
	_ = c.CoreV1().ConfigMaps(namespace).Delete(c.ctx, "a", metav1.DeleteOptions{})
	return nil
}

func loadRBAC(t *testing.T, rbac string, program func(webClient) error) ([]*run.LoadedScenario, error) {
	t.Helper()
	web := run.RunnableController{Type: "web", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		if err := program(webClient{kubernetes.NewForConfigOrDie(sim.RESTConfig(env)), ctx, logr.FromSlogHandler(env.LogHandler())}); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	}}
	m, err := sim.New(sim.Pack{Name: "web", Controllers: []run.RunnableController{web}})
	if err != nil {
		t.Fatal(err)
	}
	return m.Load(filepath.Join(testfiles.New(t, map[string]string{
		"roles/all.yaml": webRoles, "roles/kustomization.yaml": "resources: [all.yaml]",
		"s.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: s}, given: {rbac: {" + rbac + "}}, controllers: [{name: web, type: web}], until: 60s}",
	}), "s.yaml"))
}

func TestNoForbidden(t *testing.T) {
	ignoreRead := func(c webClient) error { _ = c.read(); return nil }
	deleteElsewhere := func(c webClient) error { return c.delete("default") }
	for _, test := range []struct {
		name, rbac string
		program    func(webClient) error
		// message is a substring of the failed check's message. remark is a substring of the only
		// entry of Result.Remarks.
		message, remark string
	}{
		{"an allowed write", enforced, func(c webClient) error { return c.delete("system") }, "", ""},
		{"a denied write", enforced, deleteElsewhere, `granted only in namespace system
add this rule to a role that is bound in namespace default or cluster-wide: {apiGroups: [""], resources: [configmaps], verbs: [delete]}`, ""},
		{"a write that the scenario tolerates", enforced + ", tolerate: [delete configmaps]", deleteElsewhere, "", ""},
		{"a write that the scenario allows", enforced + ", allow: [delete configmaps]", deleteElsewhere, "", ""},
		{"a probe", enforced, ignoreRead, "", "web may not get secrets"},
		{"a periodic probe", enforced, func(c webClient) error { return c.readEvery(10 * time.Second) }, "", "web may not get secrets"},
		{"a read that is retried", enforced, func(c webClient) error { return c.readEvery(time.Second) }, "web lacks the RBAC permission to get secrets\n", ""},
		{"a read that is logged as an error", enforced, func(c webClient) error { c.log.Error(c.read(), "failed"); return nil }, "to get secrets", ""},
		{"a read that ends the process", enforced, webClient.read, "to get secrets", ""},
		{"a ServiceAccount in another namespace", "enforce: true, manifests: [roles], serviceAccounts: {web: default/web}", deleteElsewhere, "no RoleBinding or ClusterRoleBinding names the ServiceAccount default/web", ""},
		{"no ServiceAccount", "enforce: true", deleteElsewhere, "", "RBAC had no effect"},
		{"no enforcement", "serviceAccounts: {web: system/web}", deleteElsewhere, "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			scenarios, err := loadRBAC(t, test.rbac, test.program)
			if err != nil {
				t.Fatal(err)
			}
			r := run.Confirm(sim.Run(t, scenarios[0], "none", sim.Options{Seed: 1}), sim.Run(t, scenarios[0], "none", sim.Options{Seed: 1}))
			message := ""
			if i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.NoForbidden }); i >= 0 {
				message = r.Checks[i].Message
			}
			matches := func(got, want string) bool { return (got == "") == (want == "") && strings.Contains(got, want) }
			if r.Status != run.Judged || !matches(message, test.message) || !matches(strings.Join(r.Remarks, "\n"), test.remark) {
				t.Errorf("status %q, message %q, remarks %q; want the message %q and the remark %q", r.Status, message, r.Remarks, test.message, test.remark)
			}
		})
	}
}

func TestBadRBAC(t *testing.T) {
	for rbac, want := range map[string]string{
		"allow: [secrets]":                                     `allow: expected a verb and a resource in lower case, such as "get secrets"`,
		"tolerate: [get Secret]":                               `found "get Secret"`,
		"serviceAccounts: {web: web}":                          `web: expected NAMESPACE/NAME, found "web"`,
		"enforce: true, manifests: [nowhere]":                  "nowhere: no such file",
		"enforce: true, manifests: [roles/kustomization.yaml]": "expected roles, bindings or ServiceAccounts in",
	} {
		if _, err := loadRBAC(t, rbac, nil); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s.yaml:1:") {
			t.Errorf("%s: got %v, want an error with a position and %q", rbac, err, want)
		}
	}
}
