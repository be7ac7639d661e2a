package rsakey

import (
	"crypto/rsa"
	"math/big"
)

// rsaExponent is the public exponent that rsa.GenerateKey uses.
const rsaExponent = 65537

// A KeyPool makes RSA keys of one size from known primes, and uses each prime once. That takes about a millisecond, while the
// search for the primes of one key of 4,096 bits takes a second. The primes are public, so the keys protect nothing.
// The zero value is full.
type KeyPool struct {
	isUsed [primeCount]bool
}

// Take returns a key of a size in bits, which a random number chooses. It returns nil if the pool has no such key left.
func (p *KeyPool) Take(bits int, choice uint64) *rsa.PrivateKey {
	for i := range uint64(primeCount) {
		for j := range uint64(primeCount) {
			if key := p.takePair(bits, choice/primeCount+i, choice+j); key != nil {
				return key
			}
		}
	}
	return nil
}

// TakeForProcess is like Take, but no two processes get the same key, although each has a pool of its own: the number of the
// process decides the distance between the two primes.
func (p *KeyPool) TakeForProcess(process uint64, bits int, choice uint64) *rsa.PrivateKey {
	const pairs = primeCount / 2
	if process >= pairs {
		return nil
	}
	for i := range uint64(pairs) {
		even := 2 * (choice + i)
		if key := p.takePair(bits, even, even+1+2*process); key != nil {
			return key
		}
	}
	return nil
}

// takePair returns the key of two indices, which wrap around, or nil if either is used.
func (p *KeyPool) takePair(bits int, i, j uint64) *rsa.PrivateKey {
	first := int(i % primeCount)
	second := int(j % primeCount)
	if first == second || p.isUsed[first] || p.isUsed[second] || primeOffsets[bits] == nil {
		return nil
	}
	p.isUsed[first] = true
	p.isUsed[second] = true
	return rsaKeyOf(knownPrime(bits, first), knownPrime(bits, second))
}

// rsaKeyOf returns the key that rsa.GenerateKey would return after finding two primes. Its private exponent is therefore an
// inverse modulo lcm(p-1, q-1).
func rsaKeyOf(p, q *big.Int) *rsa.PrivateKey {
	belowP := new(big.Int).Sub(p, big.NewInt(1))
	belowQ := new(big.Int).Sub(q, big.NewInt(1))
	lcm := new(big.Int).Mul(belowP, belowQ)
	lcm.Div(lcm, new(big.Int).GCD(nil, nil, belowP, belowQ))
	d := new(big.Int).ModInverse(big.NewInt(rsaExponent), lcm)
	key := &rsa.PrivateKey{
		PublicKey: rsa.PublicKey{N: new(big.Int).Mul(p, q), E: rsaExponent},
		D:         d,
		Primes:    []*big.Int{p, q},
		Precomputed: rsa.PrecomputedValues{ // Precompute only checks these, which is faster than its constant-time arithmetic
			Dp:   new(big.Int).Mod(d, belowP),
			Dq:   new(big.Int).Mod(d, belowQ),
			Qinv: new(big.Int).ModInverse(q, p),
		},
	}
	key.Precompute()
	return key
}
