//go:build linux

package main

import (
	"slices"
	"testing"
)

func TestSpecsAreComparedAndFocused(t *testing.T) {
	const common = `not JSON
{"Action":"output","Package":"p","Output":"testbench-spec passed \"scales "}
{"Action":"output","Package":"q","Output":"other\n"}
{"Action":"output","Package":"p","Output":"(up)\"\ntestbench-spec pending \"later\"\n"}
{"Action":"pass","Package":"p","Test":"TestSuite","Elapsed":300}
{"Action":"pass","Package":"p","Elapsed":1.5}
`
	stock := parseReport([]byte(common))
	simulated := parseReport([]byte(common + `{"Action":"output","Package":"p","Output":"testbench-spec panicked \"scales (up)\"\n"}`))
	equal, differences := compare(stock.verdicts, simulated.verdicts)
	if want := []string{"`p` \"scales (up)\": absent with go test, fail with vmreplay test"}; equal != 2 || !slices.Equal(differences, want) {
		t.Errorf("want 2 equal verdicts and %q, found %d and %q", want, equal, differences)
	}
	p := goPackage{ImportPath: "p", Name: "p", XTestImports: []string{ginkgoPackage}}
	if got := stock.secondsOf([]goPackage{p}); got != 1.5 {
		t.Errorf("want the package's time, found %v", got)
	}
	if got, err := focusFlag(p, "", stock.verdicts); got != `-ginkgo.focus= scales \(up\)$` {
		t.Errorf("want a focus on the passing spec, found %q, %v", got, err)
	}
}
