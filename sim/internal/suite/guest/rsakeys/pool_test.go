package rsakeys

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
	for bits := range offsets {
		for index := range primeCount {
			p := prime(bits, index)
			if new(big.Int).Exp(two, p, p).Cmp(two) != 0 { // Fermat's test, which is reliable for numbers from a hash
				t.Errorf("%d bits, index %d: the number is composite", bits, index)
			}
			if new(big.Int).Mod(p, big.NewInt(exponent)).Int64() == 1 {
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

func TestNoPairIsTakenTwice(t *testing.T) {
	var used usedPairs
	pairs := map[[2]int]bool{}
	primes := map[int]bool{}
	for n := range uint64(primeCount * (primeCount - 1) / 2) {
		first, second, found := used.take(n / 3 * 7919) // each choice comes three times
		pair := [2]int{min(first, second), max(first, second)}
		if !found || first == second || pairs[pair] {
			t.Fatalf("key %d: expected a new pair, found %v (%t)", n, pair, found)
		}
		sharesPrime := primes[first] || primes[second]
		if sharesPrime && n < primeCount/2 {
			t.Fatalf("key %d shares a prime with an earlier key", n)
		}
		pairs[pair] = true
		primes[first] = true
		primes[second] = true
	}
	if _, _, found := used.take(0); found {
		t.Error("expected that the pool is empty")
	}
}
