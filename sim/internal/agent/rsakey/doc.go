// Package rsakey makes RSA keys from known primes, which is about a thousand times faster than a search for primes.
package rsakey
