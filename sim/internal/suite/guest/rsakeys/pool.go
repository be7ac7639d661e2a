// Package rsakeys makes RSA keys from known primes. That takes about a millisecond, while the search for the primes of one key
// of 4,096 bits takes a second. The primes are public, so the keys protect nothing.
package rsakeys

import (
	"crypto/rsa"
	"math/big"
)

// exponent is the public exponent that rsa.GenerateKey uses.
const exponent = 65537

// A KeyPool hands out each key at most once. Its first primeCount/2 keys of a size share no prime. The zero value is full.
type KeyPool struct {
	bySize map[int]*usedPairs
}

// Take returns a key of a size in bits, which a random number chooses. It returns nil if the pool has no such key left.
func (p *KeyPool) Take(bits int, choice uint64) *rsa.PrivateKey {
	if _, hasPrimes := offsets[bits]; !hasPrimes {
		return nil
	}
	if p.bySize == nil {
		p.bySize = map[int]*usedPairs{}
	}
	if p.bySize[bits] == nil {
		p.bySize[bits] = &usedPairs{}
	}
	first, second, found := p.bySize[bits].take(choice)
	if !found {
		return nil
	}
	return keyOf(prime(bits, first), prime(bits, second))
}

// usedPairs records which primes of one size have been made into keys.
type usedPairs struct {
	count       int
	isPrimeUsed [primeCount]bool
	isPairUsed  [primeCount][primeCount]bool
}

// take returns the first free pair of indices at or after the place that choice selects.
func (u *usedPairs) take(choice uint64) (first, second int, found bool) {
	for i := range uint64(primeCount) {
		for j := range uint64(primeCount) {
			first = int((choice/primeCount + i) % primeCount)
			second = int((choice + j) % primeCount)
			if u.isFree(first, second) {
				u.use(first, second)
				return first, second, true
			}
		}
	}
	return 0, 0, false
}

func (u *usedPairs) isFree(first, second int) bool {
	if first == second || u.isPairUsed[first][second] {
		return false
	}
	hasUnusedPrimes := u.count < primeCount/2
	sharesPrime := u.isPrimeUsed[first] || u.isPrimeUsed[second]
	return !hasUnusedPrimes || !sharesPrime
}

func (u *usedPairs) use(first, second int) {
	u.count++
	u.isPrimeUsed[first] = true
	u.isPrimeUsed[second] = true
	u.isPairUsed[first][second] = true
	u.isPairUsed[second][first] = true
}

// keyOf returns the key that rsa.GenerateKey would return after finding two primes. Its private exponent is therefore an
// inverse modulo lcm(p-1, q-1).
func keyOf(p, q *big.Int) *rsa.PrivateKey {
	belowP := new(big.Int).Sub(p, big.NewInt(1))
	belowQ := new(big.Int).Sub(q, big.NewInt(1))
	lcm := new(big.Int).Mul(belowP, belowQ)
	lcm.Div(lcm, new(big.Int).GCD(nil, nil, belowP, belowQ))
	d := new(big.Int).ModInverse(big.NewInt(exponent), lcm)
	key := &rsa.PrivateKey{
		PublicKey: rsa.PublicKey{N: new(big.Int).Mul(p, q), E: exponent},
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
