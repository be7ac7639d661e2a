// Package profile describes what a pack knows about the repository of its product, and discovery cannot find out.
//
// For example, a controller needs a database. Its profile has a binding that serves the database beside the
// controller's main function, the argument with the database's address, and scenarios in which the database matters.
package profile

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Profile applies to every checkout that has its Marks, so it also fits a fork under another module path.
type Profile struct {
	// Product is the name of the product in messages.
	Product string
	// Marks are Go files of the program's build, relative to the module, by which a checkout is recognised.
	Marks []string
	// Program is the folder of the main package, and Args are arguments in addition to those of the installation.
	Program string
	Args    []string
	// Command is the program's name in os.Args[0], for a checkout whose installation does not tell.
	Command string
	// Binding is the test file that runs the program's main function. It imports the packages of the checkout under
	// the path Module. Fakes says in a few words what it simulates.
	Binding, Module, Fakes string
	// Samples is a manifest with the objects that take the place of the repository's samples.
	Samples string
	// Scenarios have the user's actions that no schema suggests.
	Scenarios []Scenario
}

// A Scenario is a scenario file that runs the tree of the checkout, and finds the checkout's CRDs in ../crds.
type Scenario struct {
	Name string
	Text []byte
	// SearchFrom is the time at which the program has started. A search injects no faults before it.
	SearchFrom time.Duration
}

// Fits reports whether the module in dir is a checkout of the product.
func (p *Profile) Fits(dir string) bool {
	for _, mark := range p.Marks {
		if _, err := os.Stat(filepath.Join(dir, filepath.FromSlash(mark))); err != nil {
			return false
		}
	}
	return true
}

// Runs reports whether a folder, relative to the module, is that of the profile's program.
func (p *Profile) Runs(folder string) bool {
	return filepath.Clean(folder) == filepath.FromSlash(p.Program)
}

// BindingFor returns the binding for the module in dir.
func (p *Profile) BindingFor(dir string) []byte {
	return []byte(strings.ReplaceAll(p.Binding, `"`+p.Module+"/", `"`+source.ModulePath(dir)+"/"))
}
