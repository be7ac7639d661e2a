// Package goroutine reads the stacks, the labels and the synctest bubbles of goroutines.
package goroutine
