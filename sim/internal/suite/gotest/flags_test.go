package gotest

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
		g := parseGoArgs(strings.Fields(args))
		if got := fmt.Sprint(g.except(), g.packages, g.rest); got != want {
			t.Errorf("%q: got %s, want %s", args, got, want)
		}
	}
}

func TestEqualNamesOfBinaries(t *testing.T) {
	for packages, want := range map[string]bool{"x/api/v1 x/webhook/v1": true, "x/api/v2 x/webhook/v2": false, "x/api/v2 y/api": true, "x/a x/b": false} {
		if got := haveEqualNames(strings.Fields(packages)); got != want {
			t.Errorf("%s: got %v", packages, got)
		}
	}
}

func TestFlagsInGOFLAGS(t *testing.T) {
	t.Setenv("GOFLAGS", "-json '-coverprofile=my cover.out' -outputdir=out -race -run=A -skip=C -bench=.")
	g := parseGoArgs([]string{"-race=0", "-run=B"}).withDefaults(goEnv(t.Context(), "GOFLAGS"))
	got := fmt.Sprint(coverProfile(g), g.inEffect("race", "run", "skip"), g.except())
	if want := "out/my cover.out[-run=B -skip=C] [-race=0 -run=B]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if checkSuiteFlags(g, "./a") == nil {
		t.Error("-bench is accepted")
	}
}
