//go:build linux

package main

import "testing"

func TestWorkOfBothVersions(t *testing.T) {
	const log = "histories  A: 1 run without faults, 2 of 9 fields changed\nhistories  B: 30 runs without faults, 5 of 5 fields changed\n"
	for report, want := range map[string]work{
		`[{"exercised":{"kinds":[{"fieldsTried":2,"histories":4},{"fieldsTried":5,"histories":8}]}},{}]`: {7, 12},
		`[{"exercised":{"kinds":[{"fieldsTried":2},{"fieldsTried":5}]}}]`:                                {7, 31},
	} {
		if got, err := workOf([]byte(report), []byte(log)); got != want || err != nil {
			t.Errorf("%s: want %+v, found %+v, %v", report, want, got, err)
		}
	}
	if _, err := workOf([]byte(log), nil); err == nil {
		t.Error("want an error for a report that is not JSON")
	}
}
