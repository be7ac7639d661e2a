package deckhousecheckout

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"encoding/pem"
	"math/big"
)

// tokenKey generates the ECDSA key with which the controller signs tokens for its image registry. In a real cluster, one of
// Deckhouse's hooks does that. The key protects nothing, and its scalar is 1, so that every run has the same environment.
func tokenKey() string {
	scalar := big.NewInt(1).FillBytes(make([]byte, 32))
	key, _ := ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar) // cannot fail: the scalar is valid
	encoded, _ := x509.MarshalPKCS8PrivateKey(key)              // cannot fail: the curve is supported
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}))
}
