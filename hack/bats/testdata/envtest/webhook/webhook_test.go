package webhook

import (
	"context"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/vmreplay/vmreplay/hack/bats/testdata/envtest/suite"
)

var configuration = &admissionv1.MutatingWebhookConfiguration{
	ObjectMeta: metav1.ObjectMeta{Name: "label"},
	Webhooks: []admissionv1.MutatingWebhook{{
		Name:                    "label.operator.example",
		AdmissionReviewVersions: []string{"v1"},
		SideEffects:             new(admissionv1.SideEffectClassNone),
		ClientConfig:            admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{Name: "webhook", Namespace: "default", Path: new("/label")}},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create},
			Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
		}},
	}},
}

func addLabel(context.Context, admission.Request) admission.Response {
	return admission.Patched("", webhook.JSONPatchOp{Operation: "add", Path: "/metadata/labels", Value: map[string]string{"mutated": "true"}})
}

func TestParallelWithWebhook(t *testing.T) {
	env := &envtest.Environment{WebhookInstallOptions: envtest.WebhookInstallOptions{MutatingWebhooks: []*admissionv1.MutatingWebhookConfiguration{configuration}}}
	c := suite.Start(t, env)
	o := env.WebhookInstallOptions
	server := webhook.NewServer(webhook.Options{Host: o.LocalServingHost, Port: o.LocalServingPort, CertDir: o.LocalServingCertDir})
	server.Register("/label", &webhook.Admission{Handler: admission.HandlerFunc(addLabel)})
	stopped := make(chan error, 1)
	go func() { stopped <- server.Start(t.Context()) }()
	for server.StartedChecker()(nil) != nil {
		select {
		case err := <-stopped:
			suite.Must(t, err)
		case <-time.After(10 * time.Millisecond):
		}
	}

	suite.Barrier(t, "started")
	if configMap := suite.CreateObjects(t, c); configMap.Labels["mutated"] != "true" {
		t.Errorf("the webhook was not called: the labels are %v", configMap.Labels)
	}
	suite.Barrier(t, "created")
}
