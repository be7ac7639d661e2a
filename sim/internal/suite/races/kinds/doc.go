// Package kinds lists the kinds of fault. To add one, implement FaultKind in a subfolder and append it to All.
package kinds
