package checkout

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

const signingMain = `package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"strings"
	"time"
)

func main() {
	fmt.Println("begins")
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	like := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"hooks.system.svc"}, NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	signed, err := x509.CreateCertificate(rand.Reader, like, like, &key.PublicKey, key)
	own := &http.Server{Addr: ":9443", TLSConfig: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{signed}, PrivateKey: key}}}}
	go own.ListenAndServeTLS("", "")
	go http.ListenAndServeTLS(":9444", "/tmp/k8s-webhook-server/serving-certs/tls.crt", "/tmp/k8s-webhook-server/serving-certs/tls.key", nil)
	time.Sleep(time.Second)
	fmt.Println(strings.ReplaceAll(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})), "\n", "|"), err)
	time.Sleep(3 * time.Hour)
}
`

// A webhookCaller calls the program's webhooks, as an API server does, once the program has logged
// its CA certificate.
type webhookCaller struct {
	podEngine
	post  protocol.Post
	found []string
}

func (c *webhookCaller) Connect(post protocol.Post) { c.post = post }

func (c *webhookCaller) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	turn := c.podEngine.Quiesced(now, arrivals)
	if len(c.log) < 2 || len(c.found) > 0 {
		return turn
	}
	_, text, _ := strings.Cut(c.log[1], "info : ")
	bundle, _, _ := strings.Cut(text, " <nil>")
	bundle = strings.ReplaceAll(bundle, "|", "\n")
	for _, request := range []struct{ url, authorities string }{
		{"https://hooks.system.svc/", "none"},
		{"https://hooks.system.svc/", bundle},
		{"https://other.system.svc/", bundle},
		{"https://hooks.system.svc/", ""},
		{"https://given.system.svc/", "none"},
	} {
		text := "answers"
		if _, err := c.post(protocol.Letter{Method: http.MethodGet, URL: request.url, Authorities: request.authorities}); err != nil {
			text = err.Error()
		}
		c.found = append(c.found, text)
	}
	turn.Done = true
	return turn
}

// The API server accepts a certificate that the program generated only if the CA bundle contains
// its issuer.
func TestAuthorities(t *testing.T) {
	_, s := operatorWith(t, signingMain)
	var engine webhookCaller
	report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
	want := []string{
		"tls: failed to verify certificate: x509: certificate signed by unknown authority",
		"answers",
		"tls: failed to verify certificate: x509: certificate is valid for hooks.system.svc, not other.system.svc",
		"answers",
		"answers",
	}
	if !report.Clean() || !slices.Equal(engine.found, want) {
		t.Errorf("got %+v, %v and\n%s\nwant\n%s", report, engine.log, strings.Join(engine.found, "\n"), strings.Join(want, "\n"))
	}
}
