package tickets

import (
	"context"
	"errors"
	"log"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

var api client.Client

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	environment := new(envtest.Environment)
	config, err := environment.Start()
	check(err)
	defer environment.Stop()
	api, err = client.New(config, client.Options{})
	check(err)
	manager, err := ctrl.NewManager(config, ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}})
	check(err)
	check(Setup(manager))
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	_, err = manager.GetCache().GetInformer(ctx, &corev1.Secret{})
	check(err)
	go manager.Start(ctx)
	time.Sleep(time.Second)
	m.Run()
}

func ticket(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
}

func expectIssued(t *testing.T, name string) {
	g := NewWithT(t)
	created := ticket(name)
	g.Expect(api.Create(t.Context(), created)).To(Succeed())
	g.Eventually(func() (map[string]string, error) {
		err := api.Get(t.Context(), client.ObjectKeyFromObject(created), created)
		return created.Data, err
	}, "10s", "100ms").Should(HaveKey("state"))
}

func TestATimeoutIsTransient(t *testing.T) {
	NewWithT(t).Expect(isTransient(errors.New("timeout"))).To(BeTrue())
}

func TestATicketIsIssued(t *testing.T) { expectIssued(t, "first") }

// A change may add a test here.

func TestASecondTicketIsIssued(t *testing.T) { expectIssued(t, "second") }
