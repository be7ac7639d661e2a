//go:build race

package testbinary

import "runtime"

func raceReports() int { return runtime.RaceErrors() }
