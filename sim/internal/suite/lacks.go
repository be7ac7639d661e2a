package suite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TestLack is what the simulation has refused a test, and go test might not have. Such a test has no verdict unless it passes.
// Nor does a pass count if the test may have taken another path than under go test, or if a control run on a real clock does not
// confirm it.
type TestLack struct {
	// Test is the zero value for what runs outside the tests, such as TestMain.
	Test      wire.Test
	IsSkipped bool
	HasPassed bool `json:",omitempty"`
	Remarks   []wire.Remark
}

// lacks completes the words "after vmreplay has" for each kind of remark that is a lack. A * stands for the subjects.
var lacks = []struct {
	kind wire.RemarkKind
	text string
}{
	{wire.DirectEtcd, "refused a connection to envtest's etcd, which the simulation lacks"},
	{wire.Unserved, "refused *, which a real API server may serve"},
	{wire.Unsupported, "refused *, which a real API server implements"},
	{wire.HiddenListener, "refused to reach *, where this machine listens, because a simulated suite and its programs have no network"},
	{wire.NoNetwork, "refused to reach *, because a simulated suite has no network"},
	{wire.ForeignAddress, "refused to listen on *, because a simulated suite lacks the addresses of your machine"},
	{wire.SharedPort, "refused to listen on *, because only loopback addresses can share a port in a simulated suite"},
	{wire.BusyPort, "let it listen on *, which go test would not, because another process of this machine listens there"},
	{wire.PortTaken, "refused started programs the suite's port *"},
	{wire.NoDescriptor, "refused *, because a simulated socket has no descriptor"},
	{wire.LastingOrphan, "refused to wait any longer for *, which a started program has left running"},
	{wire.EarlyClock, "refused a certificate that is valid from *, because the suite's clock is earlier"},
	{wire.ProgramPort, "refused to reach *, where a started program may listen, because that needs namespaces, the address 127.0.0.1 and a program that still runs"},
	{wire.ConnType, "refused a connection of the type *, because a simulated one has its own type, with the methods CloseRead and CloseWrite"},
	{wire.ConnTypeCheck, "given it a simulated connection, which has its own type and so fails the check *"},
	{wire.DateDecides, "started its clock at midnight, and the result is the opposite at the present time of day"},
	{wire.ComputingDecides, "let * take no time, and the result is the opposite if that time counts"},
	{wire.ComputingUnchecked, "let * take no time, and no control run could repeat the test on a real clock"},
}

func isLack(r wire.Remark) bool {
	for _, l := range lacks {
		if l.kind == r.Kind {
			return true
		}
	}
	return false
}

// changesPath reports whether a remark shows that a test may have taken another path than under go test, without any error.
func changesPath(r wire.Remark) bool {
	return r.Kind == wire.HiddenListener || r.Kind == wire.ConnTypeCheck
}

// WithLack appends a TestLack with those of its remarks that put its result in doubt, unless there are none.
func WithLack(all []TestLack, l TestLack) []TestLack {
	raisesDoubt := isLack
	if l.HasPassed {
		raisesDoubt = changesPath
	}
	l.Remarks = slices.DeleteFunc(slices.Clone(l.Remarks), func(r wire.Remark) bool { return !raisesDoubt(r) })
	if len(l.Remarks) == 0 {
		return all
	}
	return append(all, l)
}

// SkipsForLack returns the tests that have skipped themselves after a lack.
func (r *SuiteResult) SkipsForLack() (tests []wire.Test) {
	for _, l := range r.Lacks {
		if l.IsSkipped {
			tests = append(tests, l.Test)
		}
	}
	return tests
}

// PassesForLack returns the tests whose passes do not count.
func (r *SuiteResult) PassesForLack() (tests []wire.Test) {
	for _, l := range r.Lacks {
		if l.HasPassed {
			tests = append(tests, l.Test)
		}
	}
	return tests
}

// HidesListener reports whether one of some remarks is the refusal of an address at which this machine listens.
func HidesListener(remarks []wire.Remark) bool { return Subjects(remarks, wire.HiddenListener) != nil }

// HidesListenerOutsideTests reports whether the run has such a refusal, for which no test lacks a verdict. That is so if the refusal
// follows the last test, or if TestMain has run no test because of it.
func (r *SuiteResult) HidesListenerOutsideTests() bool {
	affectsTest := slices.ContainsFunc(r.Lacks, func(l TestLack) bool { return l.Test != wire.Test{} && HidesListener(l.Remarks) })
	return !affectsTest && HidesListener(r.lacksOf(wire.Test{}))
}

// DependsOnListeners reports whether the result may change when a server starts or stops on this machine.
func (r *SuiteResult) DependsOnListeners() bool {
	return HidesListener(r.Remarks) || Subjects(r.Remarks, wire.NoListener) != nil
}

// NeedingNetwork names the tests that have not passed after they were refused the network.
func (r *SuiteResult) NeedingNetwork() (names []string) {
	for _, l := range r.Lacks {
		if l.Test.Name != "" && !l.HasPassed && Unreachable(l.Remarks) != "" && !slices.Contains(names, l.Test.Name) {
			names = append(names, l.Test.Name)
		}
	}
	return names
}

// DescribeNetworkNeeds names all of several tests that need the network, because a summary gives only the first few a line of
// their own. It returns "" for fewer than two.
func DescribeNetworkNeeds(names []string) string {
	if len(names) < 2 {
		return ""
	}
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, strconv.Quote(name))
	}
	return fmt.Sprintf("%d tests need the network, which a simulated suite lacks: %s", len(names), strings.Join(quoted, ", "))
}

func (r *SuiteResult) lacksOf(test wire.Test) []wire.Remark {
	i := slices.IndexFunc(r.Lacks, func(l TestLack) bool { return l.Test == test })
	if i < 0 {
		return nil
	}
	return r.Lacks[i].Remarks
}

// LackOf returns the clause that says what a test without a verdict has lacked, or "" if it has lacked nothing.
func (r *SuiteResult) LackOf(test wire.Test) string {
	remarks := r.lacksOf(test)
	for _, l := range lacks {
		subjects := Subjects(remarks, l.kind)
		if subjects == nil {
			continue
		}
		named := strings.Join(slices.Compact(slices.Sorted(slices.Values(subjects))), ", ")
		switch l.kind {
		case wire.NoNetwork:
			named = Unreachable(remarks)
		case wire.ComputingDecides, wire.ComputingUnchecked:
			named = r.describeFreeWork()
		default:
		}
		return "vmreplay has " + strings.Replace(l.text, "*", named, 1)
	}
	if missing := r.MissingToPass(); missing != nil {
		return "vmreplay has built the suite without " + missing.Names()
	}
	return ""
}

// describeFreeWork names what takes real time under go test, and has taken no virtual time in the run.
func (r *SuiteResult) describeFreeWork() string {
	if r.StartedPrograms() {
		return "its started programs and its computing"
	}
	return "its computing"
}

// RemedyFor says how a test that has lacked something can get a verdict.
func (r *SuiteResult) RemedyFor(test wire.Test, noCluster bool) string {
	if r.lacksOf(test) == nil {
		return capability.Remedy
	}
	needsMoreThanDate := slices.ContainsFunc(r.lacksOf(test), func(r wire.Remark) bool { return r.Kind != wire.EarlyClock && r.Kind != wire.DateDecides })
	if !needsMoreThanDate {
		return "pass --date now"
	}
	if remarks := r.lacksOf(test); len(Subjects(remarks, wire.BusyPort)) == len(remarks) {
		return "stop that process if the test needs a free port, or, " + HowToLeaveSimulation(noCluster)
	}
	return "leave the test out with a filter such as -skip, or, " + HowToLeaveSimulation(noCluster)
}

// HowToLeaveSimulation says how a suite, which may have no cluster, runs as under go test.
func HowToLeaveSimulation(noCluster bool) string {
	if noCluster {
		return "to run this package as an ordinary test, omit --simulate and do not list the package under simulate in vmreplay.yaml"
	}
	return "to run this package on real envtest, list it under realEnvtest in vmreplay.yaml"
}
