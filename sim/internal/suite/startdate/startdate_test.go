package startdate

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func certificate(t *testing.T, notBefore time.Time) (der []byte, text string) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{NotBefore: notBefore, NotAfter: notBefore.Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return der, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

func TestTheStartFollowsTheNewestCertificateOfTheDay(t *testing.T) {
	midnight := time.Date(2020, 5, 1, 0, 0, 0, 0, time.UTC)
	made := midnight.Add(17 * time.Hour)
	der, text := certificate(t, made)
	_, older := certificate(t, midnight.Add(time.Hour))
	_, yesterday := certificate(t, midnight.Add(-time.Hour))
	_, future := certificate(t, made.Add(time.Hour))
	outside := filepath.Join(t.TempDir(), "tls.crt")
	os.WriteFile(outside, []byte(text), 0o600)
	for name, c := range map[string]struct {
		file, content, variable string
		follows                 bool
	}{
		"PEM":                {file: "certs/tls.crt", content: text + older + future, follows: true},
		"DER":                {file: "tls.der", content: string(der), follows: true},
		"indented":           {file: "a.yaml", content: "ca: |\n  " + strings.ReplaceAll(text, "\n", "\n  "), follows: true},
		"quoted":             {file: "a.json", content: fmt.Sprintf("%q", text), follows: true},
		"base64":             {file: "a.yaml", content: "caBundle: " + base64.StdEncoding.EncodeToString([]byte(text)) + "\n", follows: true},
		"variable":           {file: "a", variable: text, follows: true},
		"file of a variable": {file: "a", variable: outside, follows: true},
		"valid at midnight":  {file: "tls.crt", content: yesterday},
		"not valid yet":      {file: "tls.crt", content: future},
		"vendored":           {file: "vendor/tls.crt", content: text},
		"damaged":            {file: "tls.crt", content: text[:60] + text[90:]},
	} {
		module := t.TempDir()
		os.MkdirAll(filepath.Dir(filepath.Join(module, c.file)), 0o700)
		os.WriteFile(filepath.Join(module, c.file), []byte(c.content), 0o600)
		want := midnight
		if c.follows {
			want = made.Add(time.Second)
		}
		if got := AfterCertificates(midnight, made.Add(time.Minute), module, []string{"CA=" + c.variable}); !got.Equal(want) {
			t.Errorf("%s: expected %v, found %v", name, want, got)
		}
	}
}
