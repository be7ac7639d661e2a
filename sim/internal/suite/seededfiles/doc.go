// Package seededfiles keeps the keys and passwords of a simulated run out of the user's folders. Anyone can compute those, because
// crypto/rand follows the seed and RSA keys come from known primes.
//
// The plain run of a suite copies each of the user's files before it first changes that file. If the run has drawn a secret and
// leaves a new or changed file, the host puts the files back as they were, and lets a second run write them with real randomness.
// Nothing has to recognize a password, and a generator that reuses an existing key finds none of the first run's. A file that does
// not depend on the secret comes out the same again.
//
// Nothing can undo what a started program does, so no program may meet such a secret. From its first program on, a run has real
// secrets. If it has drawn one before, it stops in place of starting the program, is undone, and starts again with real secrets.
package seededfiles
