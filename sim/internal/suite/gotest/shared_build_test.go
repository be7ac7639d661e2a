package gotest

import (
	"strings"
	"testing"
)

func TestWhichOrdinaryTestsShareCompiledPackages(t *testing.T) {
	mixed := selection{suites: []string{"example/suite"}, ordinary: []string{"example/plain"}}
	cases := []struct {
		flags           string
		isWrapped, want bool
	}{
		{flags: "-race -cover", want: true},
		{flags: "-bench=."},
		{flags: "-cpuprofile=cpu.out"},
		{flags: "-overlay=own.json"},
		{flags: "-c -o bin/"},
		{flags: "-c -o plain.test", isWrapped: true, want: true}, // as the ginkgo command builds
		{flags: "-c -gcflags=all=-N", isWrapped: true},           // as a debugger builds
	}
	for _, c := range cases {
		p := &process{isWrapped: c.isWrapped}
		if got := p.sharesPackages(parseGoArgs(strings.Fields(c.flags)), mixed); got != c.want {
			t.Errorf("%s, wrapped %t: expected sharing to be %t, found %t", c.flags, c.isWrapped, c.want, got)
		}
	}
}
