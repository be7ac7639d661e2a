package network

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

func TestSuiteVerifiesCertificates(t *testing.T) {
	for _, c := range []struct {
		name, host, serverName string
		age                    time.Duration
		usage                  x509.ExtKeyUsage
		want                   string
	}{
		{name: "valid", host: "127.0.0.1", want: "<nil>"},
		{name: "name of a Service", host: "localhost", serverName: "a.b.svc", want: "<nil>"},
		{name: "other address", host: "127.0.0.2", want: "not 127.0.0.2"},
		{name: "other name", host: "localhost", want: "not localhost"},
		{name: "expired", host: "127.0.0.1", age: 2 * time.Hour, want: "is after"},
		{name: "not yet valid", host: "127.0.0.1", age: -time.Minute, want: "is before"},
		{name: "for clients", host: "127.0.0.1", usage: x509.ExtKeyUsageClientAuth, want: "incompatible key usage"},
	} {
		synctest.Test(t, func(t *testing.T) {
			issued := time.Now().Add(-c.age)
			template := &x509.Certificate{
				SerialNumber: big.NewInt(1), NotBefore: issued, NotAfter: issued.Add(time.Hour), ExtKeyUsage: []x509.ExtKeyUsage{c.usage},
				IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"a.b.svc"},
			}
			public, key, _ := ed25519.GenerateKey(rand.Reader)
			der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
			if err != nil {
				t.Fatal(err)
			}
			n := &Network{clients: map[string]*http.Client{}, listeners: map[string]*Listener{}}
			l, _ := n.Listen("tcp", ":443")
			server := &http.Server{ErrorLog: log.New(io.Discard, "", 0)}
			defer server.Close()
			go server.Serve(tls.NewListener(l, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}))
			client := n.suiteClient(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), c.serverName)
			_, err = roundTrip(t.Context(), client, &protocol.Letter{URL: "https://" + c.host})
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%s: got %v, want %s", c.name, err, c.want)
			}
		})
	}
}
