package placeholders

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"math/big"
	"sync"
)

// StablePEM returns the replacement of a certificate or a private key that a chart has generated, as genCA does. The text
// may be encoded in base64. ok is false for any other text.
//
// The replacement has the same algorithm and format, because an operator may accept only those. All certificates of one
// algorithm are the same self-signed CA, so every certificate fits every key and verifies against every CA.
func StablePEM(text string) (_ string, ok bool) {
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && len(decoded) < len(text) {
		stable, ok := StablePEM(string(decoded))
		return base64.StdEncoding.EncodeToString([]byte(stable)), ok
	}
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return "", false
	}
	certificate, private := placeholderPair()
	switch block.Type {
	case "RSA PRIVATE KEY":
		return pemOf(block.Type, x509.MarshalPKCS1PrivateKey(placeholderRSA())), true
	case "EC PRIVATE KEY":
		encoded, _ := x509.MarshalECPrivateKey(placeholderECDSA()) // cannot fail: the key is fixed
		return pemOf(block.Type, encoded), true
	case "PRIVATE KEY":
		return private, true
	}
	parsed, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return "", false
	}
	var key crypto.Signer
	switch parsed.PublicKey.(type) {
	case *rsa.PublicKey:
		key = placeholderRSA()
	case *ecdsa.PublicKey:
		key = placeholderECDSA()
	default:
		return certificate, true
	}
	return selfSigned(key), true
}

// placeholderECDSA returns the P-256 key whose scalar is 1.
func placeholderECDSA() *ecdsa.PrivateKey {
	key, _ := ecdsa.ParseRawPrivateKey(elliptic.P256(), big.NewInt(1).FillBytes(make([]byte, 32))) // cannot fail: the scalar is valid
	return key
}

// placeholderRSA returns the key of 2048 bits whose primes are the first above 6·2¹⁰²¹ and 7·2¹⁰²¹. Go's key generation
// cannot be seeded.
var placeholderRSA = sync.OnceValue(func() *rsa.PrivateKey {
	key := &rsa.PrivateKey{PublicKey: rsa.PublicKey{N: big.NewInt(1), E: 65537}}
	one, totient := big.NewInt(1), big.NewInt(1)
	for _, factor := range []int64{6, 7} {
		prime := new(big.Int).Lsh(big.NewInt(factor), 1021)
		for !prime.ProbablyPrime(0) {
			prime.Add(prime, one)
		}
		key.Primes = append(key.Primes, prime)
		key.N.Mul(key.N, prime)
		totient.Mul(totient, new(big.Int).Sub(prime, one))
	}
	key.D = new(big.Int).ModInverse(big.NewInt(int64(key.E)), totient)
	key.Precompute()
	return key
})
