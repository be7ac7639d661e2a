package operator

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Process is the name of the program's process in scenarios and traces.
const Process = "operator"

// known returns the profiles of the packs that are linked into the program.
var known = func() []*Profile { return nil }

// RegisterProfile is for the list of packs, which calls it once, at the start of the program.
func RegisterProfile(all func() []*Profile) { known = all }

// ProfileOf returns what a pack knows about the module in dir, or nil. If several profiles fit, the first one applies.
func ProfileOf(dir string) *Profile {
	for _, p := range known() {
		if p.Fits(dir) {
			return p
		}
	}
	return nil
}

// ProfileAround returns the checkout that contains an absolute path, and its profile, which is nil if no pack knows one.
func ProfileAround(path string) (dir string, _ *Profile) {
	for dir = path; ProfileOf(dir) == nil && dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
	}
	return dir, ProfileOf(dir)
}

// A Profile is what a pack knows about the repository of its product, and discovery cannot find out. It applies to every
// checkout that has its Marks, so it also fits a fork under another module path.
//
// For example, a controller needs a database. Its profile has a binding that serves the database beside the
// controller's main function, the argument with the database's address, and scenarios in which the database matters.
type Profile struct {
	// Product is the name of the product in messages.
	Product string
	// Marks are Go files of the program's build, relative to the module, by which a checkout is recognised.
	Marks []string
	// Program is the folder of the main package, and Args are arguments in addition to those of the installation.
	Program string
	Args    []string
	// Variables replace the values of environment variables that the installation leaves to the product's platform, such
	// as a key that a hook generates. A checkout whose installation lacks a variable does not get it.
	Variables map[string]string
	// Alone reports that the other programs of the installation do not run.
	Alone bool
	// Command is the program's name in os.Args[0], for a checkout whose installation does not tell.
	Command string
	// Binding is the test file that runs the program's main function. It imports the packages of the checkout under
	// the path Module. It is empty if the generated one will do. Fakes says in a few words what is simulated.
	Binding, Module, Fakes string
	// Samples is a manifest with the objects that take the place of the repository's samples.
	Samples string
	// Cluster returns a manifest with what the product's platform provides to the checkout in dir, such as nodes and the
	// CRDs of other projects. Its objects replace those of the installation that have the same name.
	Cluster func(dir string) string
	// Tables, if set, returns a manifest with a CRD for each table of the product's databases, as the checkout in dir
	// declares them. Their group ends in ".vmreplay", which makes the kinds internal.
	Tables func(dir string) (string, error)
	// Kinds is set for a product that a program installs, so that the repository has no manifests to discover. It returns
	// a manifest with the CRDs of the checkout in dir, or the reason why the pack cannot start that version. The program
	// then runs in Namespace, and Cluster is its whole installation.
	Kinds     func(dir string) (string, error)
	Namespace string
	// ClusterFakes name the fakes that generated scenarios need, in addition to those of a working cluster.
	ClusterFakes []string
	// Scenarios returns the scenarios with the user's actions that no schema suggests. It is a function because
	// converting them takes 0.2 s, which a command in any other repository should not pay. Run those of ScenariosIn.
	Scenarios func() []ProfileScenario
	// ScenarioNamespace is the namespace in which those scenarios expect the program, if its installation may choose another.
	ScenarioNamespace string
	// Known are the bugs that those scenarios show in some release.
	Known KnownBugs
	// Neighbour says how the program takes part in the scenarios of other programs.
	Neighbour NeighbourRole
}

// Source takes the place of a file name in messages about what the profile supplies.
func (p *Profile) Source() string { return "the pack for " + p.Product }

// A ProfileScenario is a scenario file that runs the tree of the checkout, and finds the checkout's CRDs in ../crds.
type ProfileScenario struct {
	Name string
	Text []byte
	// SearchFrom is the time at which the program has started. A search injects no faults before it.
	SearchFrom time.Duration
	// Distinct names the checks whose failure without faults is a finding of its own, even if another scenario fails a
	// check of the same name.
	Distinct []string
	// Unsearched reports that try leaves the scenario out. diff and reproduce run it only if it may reach their lines.
	Unsearched bool
	// WithVerdicts is Text with the controller type and the verdicts of the pack's model, for --as. It is nil unless
	// the scenario comes from a Model.
	WithVerdicts []byte
}

// Searched returns the scenarios from which a search starts.
func (p *Profile) Searched() []ProfileScenario {
	return slices.DeleteFunc(slices.Clone(p.Scenarios()), func(sc ProfileScenario) bool { return sc.Unsearched })
}

// IsMovedTo reports whether a namespace is not the one in which the profile's scenarios expect the program, as with other Helm values.
func (p *Profile) IsMovedTo(namespace string) bool {
	return p.ScenarioNamespace != "" && namespace != "" && namespace != p.ScenarioNamespace
}

// ScenariosIn returns the profile's scenarios for a program that runs in a namespace.
func (p *Profile) ScenariosIn(namespace string) []ProfileScenario {
	all := slices.Clone(p.Scenarios())
	if !p.IsMovedTo(namespace) {
		return all
	}
	from, to := []byte(p.ScenarioNamespace), []byte(namespace)
	for i, sc := range all {
		all[i].Text = bytes.ReplaceAll(sc.Text, from, to)
		if sc.WithVerdicts != nil {
			all[i].WithVerdicts = bytes.ReplaceAll(sc.WithVerdicts, from, to)
		}
	}
	return all
}

// Fits reports whether dir is a checkout of the product.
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
