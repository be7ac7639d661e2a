// Package kinds lists the kinds of fault. To add one, implement FaultKind in a subfolder and add a row to All.
package kinds
