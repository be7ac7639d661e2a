package suite

import (
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The addresses to which a suite's variables lead. No server can listen on either.
const (
	NoClusterAddress  = "127.0.0.1:0"
	noContainerSocket = os.DevNull
)

// NoContainerRuntime holds the variables that keep Docker's and Podman's clients from the user's containers. A network
// namespace does not, because they use Unix sockets.
var NoContainerRuntime = []string{"DOCKER_HOST=unix://" + noContainerSocket, "CONTAINER_HOST=unix://" + noContainerSocket, "DOCKER_CONTEXT="}

// Unreachable lists for the user what a suite has failed to reach, or returns "".
func Unreachable(remarks []wire.Remark) string {
	targets := Subjects(remarks, wire.NoNetwork)
	for i, address := range targets { // vmreplay has set the variables that lead to these, so their names would mean nothing to the user
		switch address {
		case NoClusterAddress:
			targets[i] = "a real cluster (through the default kubeconfig)"
		case noContainerSocket:
			targets[i] = "a container runtime"
		}
	}
	slices.Sort(targets)
	targets = slices.Compact(targets)
	return strings.Join(targets[:min(len(targets), MaxRemarks)], ", ")
}

// RemarksOn returns the remarks from the time during which a test ran that has failed, hung or crashed.
func (r *SuiteResult) RemarksOn(test wire.Test) []wire.Remark {
	for _, f := range r.Failures {
		if f.Test == test {
			return f.Remarks
		}
	}
	if slices.Contains(r.Unfinished, test) {
		return r.UnfinishedRemarks
	}
	return nil
}

// OutsideNeeds says what a failed test may need from outside the simulation, or returns "".
func OutsideNeeds(remarks []wire.Remark) string {
	if targets := Unreachable(remarks); targets != "" {
		return "a simulated suite has no network, so it cannot reach " + targets
	}
	if unserved := Subjects(remarks, wire.Unserved); unserved != nil {
		return "the simulated API server does not serve " + strings.Join(unserved, ", ")
	}
	if programs := Subjects(remarks, wire.StartedProgram); programs != nil {
		return "it starts " + strings.Join(programs, ", ") + ", and started programs normally have no network, container runtime or real cluster"
	}
	return ""
}

// MaxRemarks bounds the remarks of one kind, whose subjects may be generated names.
const MaxRemarks = 8

// Subjects returns the subjects of the remarks of one kind.
func Subjects(remarks []wire.Remark, kind wire.RemarkKind) (subjects []string) {
	for _, r := range remarks {
		if r.Kind == kind {
			subjects = append(subjects, r.Subject)
		}
	}
	return subjects
}

// StartedPrograms reports whether the suite has started a program, whose effects may outlast the run, as a container does.
// Such a suite is repeated only when the user asks for that, and none of its runs ends before its clean-up.
func (r *SuiteResult) StartedPrograms() bool { return Subjects(r.Remarks, wire.StartedProgram) != nil }

// DescribePrograms returns the clause that names the programs of StartedPrograms.
func (r *SuiteResult) DescribePrograms() string {
	return "the suite starts programs (" + strings.Join(Subjects(r.Remarks, wire.StartedProgram), ", ") + ")"
}

// WhyNotRepeated returns the clause that explains StartedPrograms to the user, or "" if the suite has started none.
func (r *SuiteResult) WhyNotRepeated() string {
	if !r.StartedPrograms() {
		return ""
	}
	return "the run was not repeated, because " + r.DescribePrograms() + ", which may have effects outside the simulation"
}
