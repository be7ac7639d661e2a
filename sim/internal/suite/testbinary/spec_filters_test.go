package testbinary

import (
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
