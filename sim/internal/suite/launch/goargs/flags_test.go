package goargs

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseGoArgs(t *testing.T) {
	for args, want := range map[string]string{
		"":                                  "[] [] []",
		"-run X ./a ./b -v --tags=t":        "[-run=X -v=true -tags=t] [./a ./b] []",
		"./a -test.count 2 -race=false":     "[-count=2 -race=false] [./a] []",
		"./a -ginkgo.focus text -short":     "[-short=true] [./a] [-ginkgo.focus text]",
		"./a -ginkgo.v -coverprofile c.out": "[-coverprofile=c.out] [./a] [-ginkgo.v]",
		"-ginkgo.focus=text ./a":            "[] [] [-ginkgo.focus=text ./a]",
		"./a -v ./b -short":                 "[-v=true] [./a] [./b -short]",
		"./a -args -v -run X":               "[] [./a] [-args -v -run X]",
		"-run -v ./a -timeout":              "[-run=-v] [./a] [-timeout]",
	} {
		g := Parse(strings.Fields(args))
		if got := fmt.Sprint(g.Except(), g.Packages, g.Rest); got != want {
			t.Errorf("%q: got %s, want %s", args, got, want)
		}
	}
}

func TestFlagsInGOFLAGS(t *testing.T) {
	const goFlags = "-json '-coverprofile=my cover.out' -outputdir=out -race -run=A -skip=C -bench=."
	g := Parse([]string{"-race=0", "-run=B"}).WithDefaults(goFlags)
	got := fmt.Sprint(CoverProfile(g), g.InEffect("race", "run", "skip"), g.Except())
	if want := "out/my cover.out[-run=B -skip=C] [-race=0 -run=B]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if CheckSuiteFlags(g, "./a") == nil {
		t.Error("-bench is accepted")
	}
}

func TestSettingsLeaveOutOnlyNeutralFlags(t *testing.T) {
	g := Parse(strings.Fields("./a -v -run X -count 1 -shuffle on -race -ginkgo.seed=2")).WithDefaults("-json -tags=slow")
	if got, want := strings.Join(g.Settings(), " "), "-race=true -shuffle=on -tags=slow -ginkgo.seed=2"; got != want {
		t.Errorf("expected %s, found %s", want, got)
	}
}
