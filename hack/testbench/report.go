//go:build linux

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// The verdicts, which are also actions of go test -json.
const (
	pass = "pass"
	fail = "fail"
	skip = "skip"
)

// A testID names a test, a subtest or a spec.
type testID struct {
	pkg, name string
	isSpec    bool
	// repetition tells specs of the same name apart.
	repetition int
}

type verdicts map[testID]string

func (v verdicts) add(id testID, verdict string) {
	for v[id] != "" {
		id.repetition++
	}
	v[id] = verdict
}

// A report is the content of the output of go test -json.
type report struct {
	verdicts verdicts
	// seconds holds the time for which the test binary of each package ran.
	seconds     map[string]float64
	buildFailed bool
	buildOutput string
}

func parseReport(events []byte) report {
	r := report{verdicts: verdicts{}, seconds: map[string]float64{}}
	outputs := map[string][]byte{} // a long line is split over several events
	for line := range bytes.Lines(events) {
		var e struct {
			Action, Package, Test, Output string
			Elapsed                       float64
		}
		err := json.Unmarshal(line, &e)
		if err != nil {
			continue // the go command prints some errors as plain text
		}
		switch e.Action {
		case "build-output":
			r.buildOutput += e.Output
		case "build-fail":
			r.buildFailed = true
		case "output":
			outputs[e.Package] = append(outputs[e.Package], e.Output...)
		case pass, fail, skip:
			if e.Test == "" {
				r.seconds[e.Package] = e.Elapsed
			} else {
				r.verdicts.add(testID{pkg: e.Package, name: e.Test}, e.Action)
			}
		}
	}
	for pkg, output := range outputs {
		r.verdicts.addSpecs(pkg, string(output))
	}
	return r
}

func (r report) secondsOf(packages []goPackage) (sum float64) {
	for _, p := range packages {
		sum += r.seconds[p.ImportPath]
	}
	return sum
}

// compare counts the equal verdicts, and describes the others. What both sides skip does not count.
func compare(stock, simulated verdicts) (equal int, differences []string) {
	all := maps.Clone(stock)
	maps.Copy(all, simulated)
	for id := range all {
		if stock[id] != simulated[id] {
			differences = append(differences, fmt.Sprintf("`%s` %q: %s with go test, %s with vmreplay test",
				id.pkg, id.name, cmp.Or(stock[id], "absent"), cmp.Or(simulated[id], "absent")))
		} else if stock[id] != skip {
			equal++
		}
	}
	slices.Sort(differences)
	return equal, differences
}
