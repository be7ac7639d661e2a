package testbinary

import (
	"flag"
	"regexp"
	"testing"
)

func TestSpecPattern(t *testing.T) {
	pattern := regexp.MustCompile(specPattern("A till (v1.2) opens"))
	for text, want := range map[string]bool{
		"Suite A till (v1.2) opens":       true,
		"Suite A till  (v1.2) opens ":     true,
		"Suite A till (v1.2) opens again": false,
		"Suite A till (v1x2) opens":       false,
		"Suite NoA till (v1.2) opens":     false,
	} {
		if got := pattern.MatchString(text); got != want {
			t.Errorf("%q: expected %v, found %v", text, want, got)
		}
	}
}

func TestASuiteOfGinkgoV1KeepsItsSpecs(t *testing.T) {
	usual := flag.CommandLine
	t.Cleanup(func() { flag.CommandLine = usual })
	for _, isV2 := range []bool{false, true} {
		flag.CommandLine = flag.NewFlagSet("suite", flag.ContinueOnError)
		focus := flag.String("ginkgo.focus", "", "")
		if isV2 {
			flag.String("ginkgo.focus-file", "", "")
		}
		filterSpecs([]string{"TestAPIs"}, nil)
		if hasFocus := *focus != ""; hasFocus != isV2 {
			t.Errorf("with Ginkgo v2 %v: found the focus %q", isV2, *focus)
		}
	}
}
