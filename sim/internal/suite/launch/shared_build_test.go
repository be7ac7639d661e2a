package launch

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
)

func TestWhichOrdinaryTestsShareCompiledPackages(t *testing.T) {
	mixed := packages.PackageSelection{Suites: []string{"example/suite"}, Ordinary: []string{"example/plain"}}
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
		if got := p.sharesPackages(goargs.Parse(strings.Fields(c.flags)), mixed); got != c.want {
			t.Errorf("%s, wrapped %t: expected sharing to be %t, found %t", c.flags, c.isWrapped, c.want, got)
		}
	}
}

func TestStockGoBuildsTheTestsOfAPatchedDependency(t *testing.T) {
	shares := map[string]bool{
		"k8s.io/client-go/util/workqueue": false,
		"sigs.k8s.io/json":                false,
		"sigs.k8s.io/jsonpath":            true,
		"k8s.io/api/core/v1":              true,
	}
	for importPath, want := range shares {
		s := packages.PackageSelection{Suites: []string{"example/suite"}, Ordinary: []string{"example/plain", importPath}}
		if got := new(process).sharesPackages(goargs.Parse(nil), s); got != want {
			t.Errorf("%s: expected sharing to be %t, found %t", importPath, want, got)
		}
	}
}
