package simulator_test

import (
	"context"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// keeper is a controller-runtime manager that creates a Secret for each ConfigMap and recreates it
// if it is deleted. It watches both kinds through unmodified caches.
var keeper = run.RunnableController{Type: "keeper", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
	mgr, err := ctrl.NewManager(sim.RESTConfig(env), ctrl.Options{
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		return err
	}
	err = ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Owns(&corev1.Secret{}).Complete(keeps{mgr.GetClient()})
	if err != nil {
		return err
	}
	return mgr.Start(ctx)
}}

type keeps struct{ client.Client }

func (k keeps) Reconcile(ctx context.Context, r ctrl.Request) (ctrl.Result, error) {
	var of corev1.ConfigMap
	if err := k.Get(ctx, r.NamespacedName, &of); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: of.Namespace, Name: of.Name}}
	_, err := controllerutil.CreateOrUpdate(ctx, k.Client, secret, func() error {
		return controllerutil.SetControllerReference(&of, secret, k.Scheme())
	})
	return ctrl.Result{}, err
}

const kept = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: kept, control: true}
controllers: [{name: keeper, type: keeper}]
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}}
  - {at: 2s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: default}}}
  - {at: 10s, delete: {kind: Secret, name: default/a}}
expect:
  - {name: again, eventually: 'secret("default/a").metadata.ownerReferences[0].name == "a"', of: 10100ms, within: 1s}
until: 20s
`

// A manager that watches two kinds runs in this process, without the patched runtime.
func TestManagerOfTwoKinds(t *testing.T) {
	m, err := sim.New(sim.Pack{Name: "keeper", Controllers: []run.RunnableController{keeper}})
	if err != nil {
		t.Fatal(err)
	}
	scenarios, err := m.Load(filepath.Join(testfiles.New(t, map[string]string{"kept.yaml": kept}), "kept.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	r := sim.Run(t, scenarios[0], "none", sim.Options{Seed: 1})
	if r.Status != run.Judged || r.Red() {
		t.Fatalf("%s %s: %+v", r.Status, r.Detail, r.Checks)
	}
}
