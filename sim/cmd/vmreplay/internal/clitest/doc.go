// Package clitest holds the helpers that the tests of the command share with those of package suitetest.
package clitest
