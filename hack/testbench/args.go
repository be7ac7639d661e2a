//go:build linux

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// testArgs are the user's arguments of go test.
type testArgs struct{ packages, flags []string }

func splitArgs(words []string) (a testArgs) {
	for _, word := range words {
		if strings.HasPrefix(word, "-") {
			a.flags = append(a.flags, word)
		} else {
			a.packages = append(a.packages, word)
		}
	}
	return a
}

// with returns the arguments, followed by further flags.
func (a testArgs) with(flags ...string) []string { return slices.Concat(a.packages, a.flags, flags) }

// forList returns the arguments that decide which files go list finds.
func (a testArgs) forList() (words []string) {
	for _, word := range a.flags {
		name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
		if slices.Contains([]string{"tags", "mod", "modfile", "race"}, name) {
			words = append(words, word)
		}
	}
	return append(words, a.packages...)
}

// focusFlag returns the flag that selects a spec of a package, or a test if the package has no specs. Without a pattern, it
// selects the first by name of those that have passed.
func focusFlag(p goPackage, pattern string, known verdicts) (string, error) {
	hasSpecs := p.packageOfSpecs() != ""
	flag := "-run="
	anchor := "^"
	if hasSpecs {
		flag = "-ginkgo.focus="
		anchor = " " // Ginkgo puts the suite's description before the name
	}
	if pattern != "" {
		return flag + pattern, nil
	}
	var passed []string
	for id, verdict := range known {
		if id.pkg == p.ImportPath && id.isSpec == hasSpecs && verdict == pass {
			passed = append(passed, id.name)
		}
	}
	if len(passed) == 0 {
		return "", fmt.Errorf("%s: expected a test that has passed, found none: pass -focus or -focus-package", p.ImportPath)
	}
	return flag + anchor + regexp.QuoteMeta(slices.Min(passed)) + "$", nil
}
