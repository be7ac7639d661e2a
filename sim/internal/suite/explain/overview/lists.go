package overview

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

const (
	// maxListed is how many tests or packages a line names, and maxName how many columns each name may have.
	maxListed = 3
	maxName   = 60
)

// Listing returns every cause and note with all its tests, for vmreplay show. It returns nil if only one test has failed.
func (o *Overview) Listing() (lines []string) {
	if len(o.failures) <= 1 {
		return nil
	}
	add := func(heading string, tests []ExaminedFailure) {
		lines = append(lines, heading)
		for _, f := range tests {
			lines = append(lines, "  "+f.Package+": "+f.Description)
		}
	}
	for _, g := range o.groups {
		add(g.cause(), g)
	}
	for _, n := range o.notes() {
		add(fmt.Sprintf(n.several, "these tests"), n.tests)
	}
	return lines
}

func namesOf(tests []ExaminedFailure) string {
	var names []string
	for _, f := range tests {
		names = append(names, f.shortName())
	}
	return enumerate(names)
}

func (f ExaminedFailure) shortName() string {
	name := render.WithoutMiddle(f.Name, maxName)
	if f.Kind == wire.Spec {
		return `"` + name + `"`
	}
	return name
}

func packagesOf(tests []ExaminedFailure) string {
	var packages []string
	for _, f := range tests {
		if !slices.Contains(packages, f.Package) {
			packages = append(packages, f.Package)
		}
	}
	return enumerate(packages)
}

func enumerate(items []string) string {
	if len(items) > maxListed {
		return abridge.Join(items, ", ", maxListed)
	}
	return abridge.Enumerate(items, "and")
}

func filter(all []ExaminedFailure, keeps func(ExaminedFailure) bool) []ExaminedFailure {
	return slices.DeleteFunc(slices.Clone(all), func(f ExaminedFailure) bool { return !keeps(f) })
}
