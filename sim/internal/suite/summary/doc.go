// Package summary is the last stage of vmreplay test: it prints the results. A PlainSummary follows the output of go test, and a
// SearchText follows a search or a replay. Both take their headlines from the verdict, and decide nothing.
package summary
