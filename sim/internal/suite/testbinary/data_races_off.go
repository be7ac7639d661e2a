//go:build !race

package testbinary

func raceReports() int { return 0 }
