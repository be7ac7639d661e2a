// Package certs has what the patch envtest-certificates needs.
package certs

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"time"
)

type TinyCA struct{ key ed25519.PrivateKey }

// NewTinyCA returns a self-signed certificate and its key, as PEM.
func NewTinyCA() ([]byte, error) {
	caCfg := TinyCA{key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	caCert, err := caCfg.makeCert(time.Now())
	if err != nil {
		return nil, err
	}
	key, err := x509.MarshalPKCS8PrivateKey(caCfg.key)
	return append(caCert, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), err
}

func (c TinyCA) makeCert(now time.Time) ([]byte, error) {
	template := &x509.Certificate{DNSNames: []string{"localhost"}, NotBefore: now, NotAfter: now.Add(time.Hour)}
	template.Subject.CommonName = "admin"
	template.Subject.Organization = []string{"system:masters"}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, c.key.Public(), c.key)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), err
}
