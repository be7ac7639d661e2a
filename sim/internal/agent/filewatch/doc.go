// Package filewatch gives the file watchers of a program their events when all goroutines are blocked, before virtual time advances.
package filewatch
