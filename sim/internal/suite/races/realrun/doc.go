// Package realrun runs a schedule on real envtest, in real time.
package realrun
