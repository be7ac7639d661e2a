package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/ending"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// notesOn returns what the user should know about a run besides its output, one sentence or two in each entry.
func notesOn(r *session.SuiteRecord, workDir string) (notes []string) {
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	if r.FailsForFocus() {
		add("Ginkgo fails a suite in which some specs have the focus: %s", findings.RemoveFocus)
	} else if r.Ending != suite.Finished {
		cause, _, _ := strings.Cut(ending.BriefReason(&r.SuiteResult), "\n")
		add("%s", strings.TrimSuffix(ending.Describe(&r.SuiteResult, workDir)+": "+cause, ": "))
	}
	notes = append(notes, describeHangs(r.Hangs, workDir)...)
	if wantsRepetitions(r) && r.StartedPrograms() {
		add("no failure is explained: %s", r.WhyNotRepeated())
	}
	for _, l := range r.Loops {
		add("the controller %q reconciles %s in a loop, which makes the suite slow: each pass writes at %s", l.Queue, l.Key, suite.RelativeTo(workDir, cmp.Or(l.Place, "a line of a library")))
	}
	for _, p := range r.Panics {
		add("a controller recovers from the panic %q at %s", p.Value, cmp.Or(p.Place, "a line of a library"))
	}
	if programs := listed(r.Remarks, wire.StartedProgram); programs != "" {
		add("this run may not repeat, because the suite starts real programs: %s", programs)
		if !r.Isolated {
			add("those programs can use your network, because this system allows no network namespace")
		}
	}
	if suite.Subjects(r.Remarks, wire.RealDraws) != nil && !r.StartedPrograms() && r.Args.GinkgoProcess() == nil {
		add("this run may not repeat, because the suite changes your files, and its own random numbers are therefore real")
	}
	if suite.Subjects(r.Remarks, wire.ExistingCluster) != nil {
		add("the suite asks for an existing cluster and gets a simulated one, which has nodes and controllers only with --fakes cluster")
	}
	if suite.Subjects(r.Remarks, wire.SharedSetUp) != nil {
		add("one process ran all specs, because separate simulations cannot share what SynchronizedBeforeSuite starts")
	}
	if suite.Subjects(r.Remarks, wire.DirectEtcd) != nil {
		add("the suite connects to envtest's etcd, which the simulation lacks")
	}
	if suite.Subjects(r.Remarks, wire.WatchedAtStop) != nil && !r.Passed() {
		add("Environment.Stop has timed out because a watch was open, as on real envtest: cancel the context of the manager before that call")
	}
	if names := listed(r.Remarks, wire.AggregatedServer); names != "" {
		add("the aggregated server of %s works only inside the test binary, and gets no etcd, client certificate or watch: if it needs those, list the package under realEnvtest in vmreplay.yaml", names)
	}
	if !hasFailureToExplain(r) { // otherwise the summary begins with these
		notes = append(notes, serverGaps(r)...)
	}
	lacksVerdict := r.SkipsForLack() != nil || r.PassesForLack() != nil || r.HidesListenerOutsideTests()
	if addresses := suite.Unreachable(r.Remarks); addresses != "" && r.Passed() && !lacksVerdict {
		add("the suite passes, but it has no network and could not reach %s", addresses)
	}
	if needs := suite.DescribeNetworkNeeds(r.NeedingNetwork()); needs != "" {
		add("%s", needs)
	}
	doubts := doubtsAbout(r, workDir)
	for _, doubt := range doubts {
		notes = append(notes, mayComeFromVmreplay+doubt)
	}
	hasLeadingGaps := hasFailureToExplain(r) && serverGaps(r) != nil
	if len(doubts) > 0 || hasLeadingGaps {
		add("%s", suite.HowToLeaveSimulation(r.NoCluster))
	}
	return notes
}

// doubtsAbout returns the ways in which the simulation may have caused a failure, apart from serverGaps.
func doubtsAbout(r *session.SuiteRecord, workDir string) (doubts []string) {
	if !hasFailureToExplain(r) {
		return nil
	}
	remarks := remarksOfFailures(r)
	if suite.Unreachable(remarks) != "" {
		doubts = append(doubts, suite.OutsideNeeds(remarks))
	}
	for _, d := range []struct {
		kind   wire.RemarkKind
		format string
	}{
		{wire.StartedProgram, "started programs (%s) follow the real clock, and normally have no network, container runtime or real cluster"},
		{wire.PortTaken, "started programs cannot reach the suite's port %s"},
		{wire.ForeignAddress, "a simulated suite lacks the addresses of your machine, so it cannot listen on %s"},
		{wire.SharedPort, "only loopback addresses can share a port in the simulation, so the suite cannot listen on %s too"},
	} {
		if subjects := listed(remarks, d.kind); subjects != "" {
			doubts = append(doubts, fmt.Sprintf(d.format, subjects))
		}
	}
	rejected := slices.DeleteFunc(slices.Clone(r.Failures), func(f suite.FailedTest) bool { return !mayFailForRejection(r, f) })
	newest := kubeversion.Version{}.String()
	wanted := r.Kubernetes.Asked()
	if len(rejected) > 0 && wanted != newest {
		doubts = append(doubts, fmt.Sprintf("the API server keeps the ungated validation and the wording of Kubernetes %s, not of %s, and rejects an object in %s, such as %s",
			newest, wanted, render.Plural(len(rejected), "failed test"), ending.DescribeTest(rejected[0].Test, workDir)))
	}
	if r.Ending == suite.Hung {
		doubts = append(doubts, "virtual time advances only while every goroutine waits, so pass a longer --stuck if the suite really computes that long")
	}
	return doubts
}

// listed joins the first few subjects of the remarks of one kind.
func listed(remarks []wire.Remark, kind wire.RemarkKind) string {
	const most = 8
	subjects := slices.Compact(slices.Sorted(slices.Values(suite.Subjects(remarks, kind))))
	return strings.Join(subjects[:min(len(subjects), most)], ", ")
}
