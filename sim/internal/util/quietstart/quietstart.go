// Package quietstart keeps the garbage collector from running while a program's packages are initialized.
//
// Kubernetes' packages build their schemes at that time, and nearly all that they allocate stays live. Collecting it takes
// a fifth of the CPU time of a short command. Go initializes packages in the order of their import paths, as far as their
// imports allow, so this package comes before those of k8s.io. Import it from the main package, which must then choose its
// own setting. Tests that make many runs import it too, and keep the setting, which saves up to a fifth of their CPU time.
package quietstart

import (
	"os"
	"runtime/debug"
)

// gcPercent delays the first collection until the heap has 32 MB.
const gcPercent = 800

func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
