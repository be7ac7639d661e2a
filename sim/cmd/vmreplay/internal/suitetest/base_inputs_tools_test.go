//go:build tools

package suitetest

import "testing"

func TestAChangeOfTheWrappedCommandReachesItsSuites(t *testing.T) {
	c := modeRepository(t)
	write(t, c.module(), map[string]string{"Makefile": "test:\n\tgo test ./...\n\nlint:\n\tgo vet ./...\n"})
	c.commit()
	gate := func() testRun { return vmreplayTest(t, c.module(), "--base=main", "--", "make", "test") }
	c.edit("Makefile", "go vet", "gofmt -l")
	gate().expect(exitOK, `reaches\s+no\s+test\s+of\s+1\s+suite`)
	c.edit("Makefile", "go test", "MODE=late go test")
	gate().expect(exitInconclusive, `may\s+or\s+may\s+not\s+be\s+new`, `the\s+change\s+edits\s+Makefile`)
}
