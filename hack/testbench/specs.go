//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

const ginkgoPackage = "github.com/onsi/ginkgo/v2"

// specLine is the format in which specReporter prints the state and the name of a spec.
const (
	specPrefix = "testbench-spec "
	specLine   = specPrefix + "%s %q\n"
)

// specReporter is a test file that gives Ginkgo vmreplay's default seed, and prints the verdicts. Flags cannot do that, because
// go test passes them to packages without Ginkgo too. The imports have names that the package does not declare.
const specReporter = `package %s

import (
	testbenchflag "flag"
	testbenchfmt "fmt"

	testbenchginkgo %q
)

var _ = testbenchflag.Set("ginkgo.seed", "1")

var _ = testbenchginkgo.ReportAfterSuite("testbench", func(report testbenchginkgo.Report) {
	testbenchfmt.Println()
	for _, spec := range report.SpecReports {
		if spec.LeafNodeType.String() == "It" {
			testbenchfmt.Printf(%q, spec.State, spec.FullText())
		}
	}
})
`

// packageOfSpecs returns the package name of the test files that import Ginkgo, or "".
func (p goPackage) packageOfSpecs() string {
	switch {
	case slices.Contains(p.TestImports, ginkgoPackage):
		return p.Name
	case slices.Contains(p.XTestImports, ginkgoPackage):
		return p.Name + "_test"
	}
	return ""
}

func (c *checkout) addSpecReporters() error {
	for _, p := range c.tested {
		name := p.packageOfSpecs()
		if name == "" {
			continue
		}
		source := fmt.Appendf(nil, specReporter, name, ginkgoPackage, specLine)
		if err := c.write(filepath.Join(p.Dir, "zz_testbench_test.go"), source); err != nil {
			return err
		}
	}
	return nil
}

// addSpecs adds the verdicts that specReporter has printed in the output of a package.
func (v verdicts) addSpecs(pkg, output string) {
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, specPrefix) {
			continue
		}
		id := testID{pkg: pkg, isSpec: true}
		var state string
		_, err := fmt.Sscanf(line, specLine, &state, &id.name)
		if err != nil {
			continue // other output has torn the line, and the spec shows as absent
		}
		switch state {
		case "passed":
			v.add(id, pass)
		case "skipped", "pending":
			v.add(id, skip)
		default:
			v.add(id, fail)
		}
	}
}
