package envtest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// serverAnswering returns a server whose webhooks give an answer, in which $version, $uid and $meta are those of the review.
func serverAnswering(answer string) *apiserver.Server {
	s, _ := NewServer(nil, apiserver.Options{Webhooks: func(_ kind.Webhook, body []byte) ([]byte, error) {
		var review struct {
			APIVersion string
			Request    struct {
				UID     string
				Objects [1]struct{ Metadata json.RawMessage }
			}
		}
		err := json.Unmarshal(body, &review)
		meta := strings.TrimSuffix(string(review.Request.Objects[0].Metadata), "}")
		return []byte(strings.NewReplacer("$version", review.APIVersion, "$uid", review.Request.UID, "{$meta", meta).Replace(answer)), err
	}})
	return s
}

func TestAdmissionReviewVersions(t *testing.T) {
	const denial = `{"apiVersion":"$version","kind":"AdmissionReview","response":{"uid":"$uid","status":{"message":"saw $version."}}}`
	const minimal = `{"response":{"allowed":true}}`
	for _, c := range []struct{ versions, answer, want string }{
		{"v1, v1beta1", denial, "saw admission.k8s.io/v1."},
		{"v2, v1beta1, v1", denial, "saw admission.k8s.io/v1beta1."},
		{"v1beta1", minimal, "code 201"},
		{"v1", minimal, "expected response.uid"},
		{"v1beta1", strings.ReplaceAll(denial, "$version", "admission.k8s.io/v1"), "converting (v1.AdmissionReview) to (v1beta1.AdmissionReview)"},
		{"v1", strings.ReplaceAll(denial, "response", "Response"), "webhook response was absent"},
		{"v1", strings.ReplaceAll(denial, `"status"`, `"allowed":true,"patch":"W10=","patchType":"Merge","status"`), "unsupported patch type"},
	} {
		s := serverAnswering(c.answer)
		expect(t, send(s, http.MethodPost, "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", `{metadata: {name: a}, webhooks: [{
  name: a.example.com, sideEffects: None, admissionReviewVersions: [`+c.versions+`], clientConfig: {url: "https://127.0.0.1:40000"},
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}]}`), "code 201")
		expect(t, send(s, http.MethodPost, inDefault+"configmaps", `{metadata: {name: a}}`), c.want)
	}
}

func TestConversionReviews(t *testing.T) {
	const answer = `{"apiVersion":"$version","kind":"ConversionReview","response":{"uid":"$uid","result":{"status":"Success"},
		"convertedObjects":[{"apiVersion":"a.example/v2","kind":"Blob","metadata":{$meta},"data":"saw $version."}]}}`
	for _, c := range []struct{ version, from, to, want string }{
		{"v1", "", "", "saw apiextensions.k8s.io/v1."},
		{"v1beta1", "$uid", "", "saw apiextensions.k8s.io/v1beta1."},
		{"v1beta1", "$version", "apiextensions.k8s.io/v1", "converting (v1.ConversionReview)"},
		{"v1", "$uid", "", "expected response.uid"},
		{"v1", "ConversionReview", "", "expected webhook response of"},
		{"v1", `"Success"`, `"Failure","message":"no"`, "conversion webhook for a.example/v1, Kind=Blob failed: no"},
		{"v1", "convertedObjects", "objects", "returned 0 objects"},
		{"v1", "a.example/v2", "a.example/v1", "invalid groupVersion"},
		{"v1", "Blob", "Other", "invalid kind"},
		{"v1", "$meta", `"name":"a"`, "must have the same UID"},
		{"v1", "$meta", `$meta,"labels":{"a":"b c"}`, "invalid metadata: metadata.labels"},
		{"v1", "$meta", `$meta,"annotations":{"a":"b c"}`, `"annotations":{"a":"b c"}`},
	} {
		s := serverAnswering(strings.Replace(answer, c.from, c.to, 1))
		conversion := `{"strategy":"Webhook","webhook":{"conversionReviewVersions":["` + c.version + `"],"clientConfig":{"url":"https://127.0.0.1:40000"}}}`
		expect(t, send(s, http.MethodPost, crds, blobCRD("", conversion)), "code 201")
		expect(t, send(s, http.MethodPost, blobs, blob(1)), "code 201")
		expect(t, send(s, http.MethodGet, "/apis/a.example/v2/blobs/a", ""), c.want)
	}
}
