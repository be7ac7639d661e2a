package packs_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientcoordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	clientcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const (
	scenarioHeader = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: test}\n"
	runsTree       = "controllers: [{name: operator, type: tree}]\n"
)

func loadText(text string, catalog scenario.Catalog) (*scenario.Scenario, error) {
	return scenario.Load(fstest.MapFS{"test.yaml": {Data: []byte(text)}}, "test.yaml", fixtures.FS, catalog)
}

// installingCatalog returns a catalog in which the tree under test needs a ConfigMap, a node and the fake virt-handler.
func installingCatalog(t *testing.T) scenario.Catalog {
	return packs.Simulator().WithInstallations(func(tree string) syntax.Installation {
		if tree != "" {
			return syntax.Installation{}
		}
		return syntax.Installation{Replaceable: []string{"Node"}, Fakes: []string{"virt-handler"}, Objects: []map[string]any{
			clustertest.Content(t, "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: system, name: config}}"),
			clustertest.Content(t, "{apiVersion: v1, kind: Node, metadata: {name: host}}"),
			clustertest.Content(t, "{apiVersion: other.example/v1, kind: Unserved, metadata: {name: any}}"),
		}}
	}).Catalog()
}

func namesOfObjects(s *scenario.Scenario) string {
	var names []string
	for _, o := range s.Given.Objects {
		names = append(names, o.Key())
	}
	return strings.Join(names, " ")
}

func TestScenarioGetsTheInstallationOfItsTree(t *testing.T) {
	const configMap = "given: {objects: [{apiVersion: v1, kind: ConfigMap, metadata: {namespace: system, name: %s}}]}"
	for name, test := range map[string]struct{ body, want string }{
		"no given":             {runsTree + "timeline: [{at: 1s, drain: host}]", "system/config host"},
		"a working cluster":    {runsTree + "given: {fakes: cluster}", "standard system/config host"},
		"its own version":      {runsTree + fmt.Sprintf(configMap, "config"), "host system/config"},
		"another of that kind": {runsTree + fmt.Sprintf(configMap, "other"), "system/config host system/other"},
		"its own nodes":        {runsTree + "given: {fixtures: [ovn/two-nodes]}", "system/config node-a node-b"},
		"an omission":          {runsTree + "given: {without: [ConfigMap/config]}", "host"},
		"another tree":         {"controllers: [{name: operator, tree: other}]", ""},
		"a model":              {"controllers: [{name: operator, type: kube-ovn}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := loadText(scenarioHeader+test.body, installingCatalog(t))
			if err != nil {
				t.Fatal(err)
			}
			if got := namesOfObjects(s); got != test.want {
				t.Errorf("want the objects %q, got %q", test.want, got)
			}
		})
	}
}

func TestWorkingClusterHasTheFakesOfTheInstallation(t *testing.T) {
	for fakes, want := range map[string]int{"cluster": 1, "[cluster, virt-handler]": 1, "[cdi, cluster]": 1, "[cluster, -virt-handler]": 0, "[kubelet]": 0} {
		s, err := loadText(scenarioHeader+runsTree+"given: {fakes: "+fakes+"}", installingCatalog(t))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(strings.Join(s.Given.Fakes, " "), "virt-handler"); got != want {
			t.Errorf("fakes: %s: want virt-handler %d times, got %v", fakes, want, s.Given.Fakes)
		}
	}
}

func TestSchemaLetsAScenarioRemoveAnImpliedFake(t *testing.T) {
	schema := string(scenario.JSONSchema(packs.Simulator().Catalog()))
	for _, entry := range []string{`"-kubelet"`, `"-virt-handler"`, `"-cdi"`} {
		if !strings.Contains(schema, entry) {
			t.Errorf("want the entry %s among the fakes of the schema", entry)
		}
	}
}

// A saved finding holds the expanded text of its scenario.
func TestExpandedScenarioKeepsItsOmissions(t *testing.T) {
	catalog := installingCatalog(t)
	catalog.Setups = testfiles.New(t, map[string]string{"pod.yaml": runsTree + `given:
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {namespace: system, name: config}}
    - {apiVersion: v1, kind: Secret, metadata: {namespace: system, name: key}}`})
	text := scenarioHeader + "given: {operator: Pod, without: [ConfigMap/config, Secret/key]}"
	first, err := loadText(text, catalog)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := loadText(string(first.Expanded), catalog)
	if err != nil {
		t.Fatal(err)
	}
	if namesOfObjects(first) != "host" || namesOfObjects(saved) != "host" {
		t.Errorf("want only the node, got %q and then %q", namesOfObjects(first), namesOfObjects(saved))
	}
}

// asksForLease tries to take a Lease, and lists pods as soon as it has one.
func asksForLease(namespace string) agent.Program {
	return func(ctx context.Context, env *agent.Env) error {
		leases := clientcoordinationv1.NewForConfigOrDie(sim.RESTConfig(env)).Leases(namespace)
		if _, absent := leases.Get(ctx, "leader", metav1.GetOptions{}); absent == nil {
			return waits(ctx, env)
		}
		if _, refused := leases.Create(ctx, &coordinationv1.Lease{Name: "leader"}, metav1.CreateOptions{}); refused == nil {
			if _, err := clientcorev1.NewForConfigOrDie(sim.RESTConfig(env)).Pods("").List(ctx, metav1.ListOptions{}); err != nil {
				return err
			}
		}
		return waits(ctx, env)
	}
}

func TestFailureNamesAProgramThatNeverWorks(t *testing.T) {
	const (
		fails  = "expect: [{name: appears, eventually: 'pods().size() > 0', within: 1s}]\n"
		passes = "expect: [{name: stays-empty, never: 'pods().size() > 0'}]\n"
		taken  = "given: {objects: [{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: default, name: leader}, spec: {holderIdentity: other}}]}\n"
	)
	logsAndWaits := func(ctx context.Context, env *agent.Env) error {
		simulator.Logger(env).Info("waiting for the database")
		return waits(ctx, env)
	}
	for name, test := range map[string]struct {
		body    string
		program agent.Program
		want    string
	}{
		"no namespace":   {fails, asksForLease("system"), "operator never got the Lease system/leader, so it did no work: the namespace system does not exist"},
		"another holder": {fails + taken, asksForLease("default"), `operator never got the Lease default/leader, so it did no work: "other" holds it`},
		"no watch":       {fails, logsAndWaits, `operator never began to list or watch objects, and wrote none: its last log line, at 0s, is "waiting for the database`},
		"a leader":       {fails, asksForLease("default"), ""},
		"a passing run":  {passes, asksForLease("system"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			parsed, err := loadText(scenarioHeader+runsTree+test.body+"until: 2s", packs.Simulator().Catalog())
			if err != nil {
				t.Fatal(err)
			}
			s, err := packs.Simulator().Compile(parsed)
			if err != nil {
				t.Fatal(err)
			}
			tree := sim.Subject{Type: scenario.TypeTree, Run: func(ctx context.Context, env *agent.Env, _ string) error { return test.program(ctx, env) }}
			options := sim.Options{Subjects: []sim.Subject{tree}, Stuck: time.Second}
			got := sim.Run(t, s, "none", options).Remarks
			if diff := cmp.Diff(got, sim.Run(t, s, "none", options).Remarks); diff != "" {
				t.Errorf("the second run differs:\n%s", diff)
			}
			wantRefusal(t, strings.Join(got, "\n"), test.want)
		})
	}
}
