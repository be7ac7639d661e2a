package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var rsaKeys = &patch.Patch{
	Name:      "rsa-keys",
	Purpose:   "makes RSA keys from known primes, because many operators generate certificates when they start",
	Necessity: patch.SavesTime,
	Edits: []patch.SourceEdit{
		patch.Func("crypto/rsa/rsa.go", "GenerateKey").Prepend(`
			if vmreplayKey != nil {
				if key := vmreplayKey(random, bits); key != nil {
					return key, nil
				}
			}`),
	},
	Adds: added("crypto/rsa/vmreplay.go"),
}
