package shard

import (
	"crypto/aes"
	"crypto/cipher"
)

// A result holds the Secrets of its run, also those that the operator has generated, which no mask could restore. A journal
// therefore encrypts each result with the hash of the run's inputs. Whoever can read a result could also make its run.

// isSealed is false for the records that every version of vmreplay must be able to read.
func (k RunKey) isSealed() bool { return k != headerKey && k != endKey }

// label returns what a journal has in place of a key.
func (k RunKey) label() RunKey {
	if !k.isSealed() {
		return k
	}
	return KeyOf([]byte("label"), k[:])
}

// seal encrypts a value. Equal values give equal bytes, so a continued journal equals an undisturbed one.
func (k RunKey) seal(value []byte) []byte {
	if !k.isSealed() {
		return value
	}
	digest := KeyOf([]byte("vector"), k[:], value)
	vector := digest[:aes.BlockSize:aes.BlockSize]
	return append(vector, k.crypt(vector, value)...)
}

// unseal undoes seal. The checksum of the record has already shown that it is whole.
func (k RunKey) unseal(sealed []byte) []byte {
	if !k.isSealed() || len(sealed) < aes.BlockSize {
		return sealed
	}
	return k.crypt(sealed[:aes.BlockSize], sealed[aes.BlockSize:])
}

func (k RunKey) crypt(vector, text []byte) []byte {
	block, _ := aes.NewCipher(k[:]) // the key has a valid length
	out := make([]byte, len(text))
	cipher.NewCTR(block, vector).XORKeyStream(out, text)
	return out
}
