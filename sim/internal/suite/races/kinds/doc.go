// Package kinds lists the kinds of fault. To add one, implement FaultKind in a subfolder, append it to All, and give it a place in
// the order of rounds, in search/order.go.
package kinds
