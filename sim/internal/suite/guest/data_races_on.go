//go:build race

package guest

import "runtime"

func raceReports() int { return runtime.RaceErrors() }
