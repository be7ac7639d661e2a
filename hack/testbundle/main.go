// Command testbundle lets "go test" link the tests of many packages into three binaries. It writes a build overlay, and
// prints the arguments with which "go test" runs every test of the module:
//
//	go test $(go run ./hack/testbundle .cache/bundle)
//
// A test binary that imports the Kubernetes API server takes ten seconds to link, and about 60 packages have one. Any
// other takes a second or two. Most tests take less than that to run.
//
// The overlay turns the test files of those packages into ordinary source files, and adds a test for each package that
// calls the package's tests in the package's folder. For example, TestRollingUpdate of sim/cluster runs as
// Test_sim_cluster/TestRollingUpdate. No file of the checkout changes, so "go test ./sim/cluster" works as usual.
package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: testbundle FOLDER, in the root of the module; FOLDER receives the overlay")
		os.Exit(2)
	}
	args, err := bundle(".", os.Args[1], vmreplay, registrations)
	if err != nil {
		fmt.Fprintln(os.Stderr, "testbundle:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(args, " "))
}

// A rule puts the tests that depend on a package into the binary of a host. The host is a folder without tests of its own.
type rule struct{ dependency, host string }

// vmreplay lists the bundles; the first rule that matches applies. The tests that need no oracle, and those that
// need no API server, each have a binary, so that "go test" keeps their result when an oracle changes.
var vmreplay = []rule{
	{"github.com/vmreplay/vmreplay/sim/internal/oracle/judge", "sim"},
	{"k8s.io/kubernetes/pkg/features", "sim/packs/internal"}, // from there, it may import the packs' internal packages
	{"testing", "sim/internal/util"},
}

// serial lists the packages whose tests take minutes on one core, or wait for a minute. They start first, or else a core
// would be idle at the end.
var serial = []string{"./sim/cmd/vmreplay", "./sim/lockstep", "./sim/tree"}

// replacesGlobals is the package that changes client-go's feature gates for the rest of a process. The members that do not
// depend on it run first.
const replacesGlobals = "github.com/vmreplay/vmreplay/sim/internal/world"

// registrations are the files that only link the oracles into a public package. Without them, the tests that judge no run
// do not depend on the oracles. Any other test imports them itself, or else it panics.
var registrations = []string{"sim/oracles.go", "sim/tree/operator/oracles.go"}

// bundle writes the overlay for the module in root into dir, and returns the arguments of "go test". The overlay removes
// the files in hidden.
func bundle(root, dir string, rules []rule, hidden []string) (args []string, _ error) {
	o, err := newOverlay(root, dir, hidden)
	if err != nil {
		return nil, err
	}
	path, err := o.save()
	if err != nil {
		return nil, err
	}
	packages, err := listPackages(root, path)
	if err != nil {
		return nil, err
	}
	members := map[string][]*member{}
	for _, p := range packages {
		m, err := p.asMember(rules)
		switch {
		case err != nil:
			return nil, err
		case m == nil:
			args = append(args, "./"+p.folder)
		default:
			members[m.host] = append(members[m.host], m)
		}
	}
	for _, r := range rules {
		if len(members[r.host]) == 0 {
			continue
		}
		ordered := moveToFront(members[r.host], func(m *member) bool { return !slices.Contains(m.testDeps, replacesGlobals) })
		if err := o.addBundle(r.host, ordered); err != nil {
			return nil, err
		}
		args = append([]string{"./" + r.host}, args...)
	}
	args = moveToFront(args, func(arg string) bool { return slices.Contains(serial, arg) })
	path, err = o.save()
	return append([]string{"-overlay=" + path}, args...), err
}

// moveToFront returns the items that match, followed by the others.
func moveToFront[T any](items []T, matches func(T) bool) []T {
	front := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !matches(item) })
	return append(front, slices.DeleteFunc(slices.Clone(items), matches)...)
}
