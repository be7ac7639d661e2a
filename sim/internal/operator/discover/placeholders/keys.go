package placeholders

import (
	"crypto"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"path"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Text is the value of a key whose name does not tell its format.
const Text = "name"

// ForKey returns the dummy value of a key of a Secret or ConfigMap. A certificate and its private
// key are valid, because operators parse them before they do anything else.
func ForKey(key string) string {
	switch certificate, private := placeholderPair(); path.Ext(key) {
	case ".crt":
		return certificate
	case ".key":
		return private
	case corev1.DockerConfigJsonKey: // the API server validates it
		return `{"auths":{}}`
	}
	return Text
}

// placeholderPair returns a self-signed CA certificate and its key in PEM form. The key is all zeros, and
// Ed25519 signs without randomness, so generated scenarios are the same every time.
var placeholderPair = sync.OnceValues(func() (certificate, private string) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	encoded, _ := x509.MarshalPKCS8PrivateKey(key) // cannot fail: the key is fixed
	return selfSigned(key), pemOf("PRIVATE KEY", encoded)
})

// selfSigned returns the CA certificate of a key in PEM form. It signs without randomness.
func selfSigned(key crypto.Signer) string {
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "placeholder"},
		NotBefore: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(2049, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature, SubjectKeyId: []byte{1},
	}
	signed, _ := x509.CreateCertificate(nil, template, template, key.Public(), key) // cannot fail: the inputs are fixed
	return pemOf("CERTIFICATE", signed)
}

func pemOf(blockType string, content []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: blockType, Bytes: content}))
}
