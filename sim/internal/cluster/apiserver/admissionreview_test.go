package apiserver

import (
	"encoding/json"
	"net/http"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestWebhooksOfABareServerSeeTheOptionsAsGiven(t *testing.T) {
	for query, want := range map[string]metav1.CreateOptions{
		"": {},
		"?fieldManager=ann&fieldValidation=Strict": {FieldManager: "ann", FieldValidation: metav1.FieldValidationStrict},
	} {
		var asked []string
		var got metav1.CreateOptions
		s, _ := NewBare(Options{Webhooks: scripted(t, &asked, func(_ string, q *admissionv1.AdmissionRequest, _ *admissionv1.AdmissionResponse) error {
			return json.Unmarshal(q.Options.Raw, &got)
		})}, nil)
		mustCreate(t, s, validatingHook)
		header := map[string]string{protocol.RemoteUser: "admin", "User-Agent": "suite.test/v0"}
		r := s.Serve(&engine.Request{Method: http.MethodPost, Path: configMaps + query, Header: header, Body: []byte(`{"metadata":{"name":"a"}}`)})
		if r.Status != http.StatusCreated || len(asked) != 1 {
			t.Fatalf("expected one call of the webhook, found %q and %s", asked, r.Body)
		}
		if got.FieldManager != want.FieldManager || got.FieldValidation != want.FieldValidation {
			t.Errorf("%q: expected the options %+v, found %+v", query, want, got)
		}
	}
}
