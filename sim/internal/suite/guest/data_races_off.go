//go:build !race

package guest

func raceReports() int { return 0 }
