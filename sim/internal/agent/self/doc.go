// Package self says what this process is, such as a child of vmreplay or a test suite, and seeds its randomness.
package self
