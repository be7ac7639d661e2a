// Package detector keeps the simulation out of the sight of the race detector and of a suite's synchronization points.
package detector
