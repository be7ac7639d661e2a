// Package watchdog detects a run that makes no progress, and names the goroutines that keep its virtual time from advancing.
package watchdog
