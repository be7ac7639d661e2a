package rsakey

import (
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"math/big"
	"testing"
)

func TestEachOffsetGivesAUsablePrime(t *testing.T) {
	two := big.NewInt(2)
	for bits := range primeOffsets {
		for index := range primeCount {
			p := knownPrime(bits, index)
			if new(big.Int).Exp(two, p, p).Cmp(two) != 0 { // Fermat's test, which is reliable for numbers from a hash
				t.Errorf("%d bits, index %d: the number is composite", bits, index)
			}
			if new(big.Int).Mod(p, big.NewInt(rsaExponent)).Int64() == 1 {
				t.Errorf("%d bits, index %d: the exponent has no inverse", bits, index)
			}
		}
	}
}

func TestKeysAreValidAndFollowTheChoice(t *testing.T) {
	digest := sha256.Sum256(nil)
	for _, bits := range []int{2048, 3072, 4096} {
		key := new(KeyPool).Take(bits, 1234)
		if err := key.Validate(); err != nil || key.N.BitLen() != bits {
			t.Fatalf("expected a valid key of %d bits, found %d bits and the error %v", bits, key.N.BitLen(), err)
		}
		signature, err := rsa.SignPKCS1v15(nil, key, crypto.SHA256, digest[:])
		if err != nil || rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, digest[:], signature) != nil {
			t.Errorf("%d bits: the key makes no valid signature (error %v)", bits, err)
		}
		parsed, err := x509.ParsePKCS1PrivateKey(x509.MarshalPKCS1PrivateKey(key))
		if err != nil || !parsed.Equal(key) {
			t.Errorf("%d bits: the key does not survive its encoding (error %v)", bits, err)
		}
		if !key.Equal(new(KeyPool).Take(bits, 1234)) || key.Equal(new(KeyPool).Take(bits, 1235)) {
			t.Errorf("%d bits: expected the same key exactly for the same choice", bits)
		}
	}
	if new(KeyPool).Take(1024, 0) != nil {
		t.Error("expected no key of a size without primes")
	}
}

func TestNoPrimeIsTakenTwice(t *testing.T) {
	for name, take := range map[string]func(*KeyPool, uint64) *rsa.PrivateKey{
		"suite":    func(p *KeyPool, choice uint64) *rsa.PrivateKey { return p.Take(2048, choice) },
		"scenario": func(p *KeyPool, choice uint64) *rsa.PrivateKey { return p.TakeForProcess(5, 2048, choice) },
	} {
		var pool KeyPool
		primes := map[string]bool{}
		for n := range uint64(primeCount / 2) {
			for _, p := range take(&pool, n/3*7919).Primes { // each choice comes three times
				primes[p.String()] = true
			}
		}
		if len(primes) != primeCount || take(&pool, 0) != nil {
			t.Errorf("%s: expected %d primes and then an empty pool, found %d primes", name, primeCount, len(primes))
		}
	}
}

func TestARestartedProcessGetsOtherKeys(t *testing.T) {
	keys := map[string]bool{}
	for process := range uint64(primeCount / 2) {
		keys[new(KeyPool).TakeForProcess(process, 2048, 7).N.String()] = true
	}
	if len(keys) != primeCount/2 || new(KeyPool).TakeForProcess(primeCount/2, 2048, 7) != nil {
		t.Errorf("expected %d different keys and none for a further process, found %d", primeCount/2, len(keys))
	}
}
