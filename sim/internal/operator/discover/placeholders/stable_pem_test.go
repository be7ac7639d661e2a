package placeholders

import (
	"crypto/tls"
	"encoding/base64"
	"testing"
)

// Helm takes seconds to generate an RSA key, so this test begins with the placeholder.
func TestStablePEMKeepsRSA(t *testing.T) {
	original := selfSigned(placeholderRSA())
	certificate, _ := StablePEM(original)
	key, _ := StablePEM(pemOf("RSA PRIVATE KEY", nil))
	if _, err := tls.X509KeyPair([]byte(certificate), []byte(key)); err != nil || certificate != original {
		t.Errorf("got the error %v, want a valid pair with the same certificate", err)
	}
	for _, text := range []string{"", "password", base64.StdEncoding.EncodeToString([]byte("password")), pemOf("CERTIFICATE", nil)} {
		if got, ok := StablePEM(text); ok {
			t.Errorf("%q: got %q, want no replacement", text, got)
		}
	}
}
