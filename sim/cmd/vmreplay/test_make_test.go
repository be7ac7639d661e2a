//go:build tools

package main

import "testing"

func TestTestUnderMake(t *testing.T) {
	vmreplayTest(t, suiteFixture, "--", "make", "test", "PACKAGES=./features -run Makefile -count 2").expect(exitOK, `2 passed, 0 failed`)
	vmreplayTest(t, suiteFixture, "--", "make", "test", "PACKAGES=./features -run Makefile -short").expect(exitOK, `0 passed, 0 failed, 1 skipped`)
}
