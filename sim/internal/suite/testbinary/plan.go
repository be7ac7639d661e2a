package testbinary

import (
	"flag"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The go command generates these two lists in package main. They are static data, so they are complete before any package
// is initialized.

//go:linkname declaredTests main.tests
var declaredTests []testing.InternalTest

//go:linkname declaredExamples main.examples
var declaredExamples []testing.InternalExample

// planHook gets the text and the place of each spec that Ginkgo is going to run, before BeforeSuite.
//
//go:linkname planHook github.com/onsi/ginkgo/v2/internal.vmreplayOnPlan
var planHook func(specs [][2]string)

// A planner reports what the binary is going to run, so that a test which never starts is missed. The methods of a nil
// *planner do nothing.
type planner struct {
	report   func(wire.PlanPart)
	hasFlags bool
}

// installPlanner leaves out fuzz targets, because only their inputs are reported as tests.
func installPlanner(report func(wire.PlanPart)) *planner {
	var names []string
	for _, test := range declaredTests {
		names = append(names, test.Name)
	}
	for _, example := range declaredExamples {
		names = append(names, example.Name)
	}
	report(wire.PlanPart{GoTests: names})
	planHook = func(selected [][2]string) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		var specs []wire.Test
		for _, spec := range selected {
			specs = append(specs, wire.Test{Kind: wire.Spec, Name: spec[0], Place: spec[1]})
		}
		report(wire.PlanPart{Specs: specs})
	}
	return &planner{report: report}
}

// reportFlags reports the flags that select tests, at its first call after the binary has parsed them.
func (p *planner) reportFlags() {
	if p == nil || p.hasFlags || !flag.Parsed() {
		return
	}
	p.hasFlags = true
	var values []string
	for _, name := range wire.SelectingFlags {
		if f := flag.Lookup(name); f != nil {
			values = append(values, "-"+name+"="+f.Value.String())
		}
	}
	p.report(wire.PlanPart{Flags: values})
}
