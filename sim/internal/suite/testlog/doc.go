// Package testlog finds the failed Go tests and Ginkgo specs in the log of a CI job, in a JUnit file, or in an excerpt of
// either. It reads a stream, and keeps only the failures and the first lines, in which an issue may name a test
// or quote its message.
//
// Modules then finds the test and the lines that a LoggedFailure names in a checkout. That only parses the source, so it
// answers before any build. The log may be from another machine and from an earlier commit.
package testlog
