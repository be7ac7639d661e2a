package discover

import (
	"crypto/tls"
	"encoding/base64"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

func TestGeneratedCertificatesOfAChartStayValid(t *testing.T) {
	for _, algorithm := range []string{"ecdsa", "ed25519"} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"Chart.yaml": "{apiVersion: v2, name: gears, version: 1.0.0}",
			"templates/ca.yaml": `{{ $ca := genCAWithKey "ca" 1 (genPrivateKey "` + algorithm + `") }}
{apiVersion: v1, kind: Secret, metadata: {name: ca}, data: {ca.crt: {{ b64enc $ca.Cert }}, ca.key: {{ b64enc $ca.Key }} }}`,
		} {
			path := filepath.Join(dir, "gears", name)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var renders []map[string]string
		for range 2 {
			chart, err := renderStable(dir, "gears", nil, "")
			if err != nil {
				t.Fatal(err)
			}
			renders = append(renders, chart.objects[0].Data())
		}
		if _, err := tls.X509KeyPair([]byte(renders[0]["ca.crt"]), []byte(renders[0]["ca.key"])); err != nil || !reflect.DeepEqual(renders[0], renders[1]) {
			t.Errorf("%s: got %v and the error %v, want the same valid pair twice", algorithm, renders, err)
		}
	}
}

// Helm takes seconds to generate an RSA key, so this test begins with the placeholder.
func TestStablePEMKeepsRSA(t *testing.T) {
	original := selfSigned(placeholderRSA())
	certificate, _ := stablePEM(original)
	key, _ := stablePEM(pemOf("RSA PRIVATE KEY", nil))
	if _, err := tls.X509KeyPair([]byte(certificate), []byte(key)); err != nil || certificate != original {
		t.Errorf("got the error %v, want a valid pair with the same certificate", err)
	}
	for _, text := range []string{"", "password", base64.StdEncoding.EncodeToString([]byte("password")), pemOf("CERTIFICATE", nil)} {
		if got, ok := stablePEM(text); ok {
			t.Errorf("%q: got %q, want no replacement", text, got)
		}
	}
}
