package shardmerge

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file lists the steps and the work of a shard.

// wholePackage is the one piece of a package that is not divided. The shard's own verdict answers for the tests within.
const wholePackage = "as a whole"

func (r *ShardRecorder) listOf(importPath, variant string) *workList {
	for _, list := range r.Work {
		if list.Package == importPath && list.Variant == variant {
			return list
		}
	}
	list := &workList{Package: importPath, Variant: variant}
	r.Work = append(r.Work, list)
	return list
}

func (r *ShardRecorder) addStep(description string, mayBeRerun bool, variables envdigest.VariableDigests) {
	r.Steps = append(r.Steps, step{Description: description, MayBeRerun: mayBeRerun, Digest: digestOf(description), Variables: variables})
}

func (r *ShardRecorder) addCommands(records *session.SessionRecords) {
	hasFailed := false
	for _, command := range records.Commands {
		if command.Sharded == nil {
			continue
		}
		r.addStep(command.Sharded.Description, hasFailed, r.variablesOfCommand(&command, records.Runs))
		hasFailed = hasFailed || command.ExitCode != 0
		for module, digest := range command.Sharded.Sources {
			r.Sources[module] = cmp.Or(r.Sources[module], digest)
		}
		for _, p := range command.Sharded.Placed {
			if p.IsDivided {
				continue
			}
			list := r.listOf(p.ImportPath, "")
			list.Planned = append(list.Planned, wholePackage)
			if command.HasEnded && slices.Contains(command.Sharded.Tested, p.ImportPath) {
				list.Ran = append(list.Ran, wholePackage)
			}
		}
	}
}

func (r *ShardRecorder) addRuns(runs []session.SuiteRecord) {
	hasFailed := false
	for i := range runs {
		run := &runs[i]
		var variables envdigest.VariableDigests
		if run.Invocation == "" && run.Traced != nil {
			variables = r.noteVariables(variablesOf(run), run.Traced.Env)
		}
		if run.Share == nil {
			continue
		}
		process := run.Args.GinkgoProcess()
		isFirstProcess := process == nil || process.Index == 0 // the number of processes follows the machine
		if run.Invocation == "" && isFirstProcess {
			r.addStep(r.describeRun(run), hasFailed, variables)
		}
		hasFailed = hasFailed || !run.Passed()
		r.addTests(run, wire.GoTest, run.Share.GoTests)
		if run.Share.Specs.Digest != "" {
			r.addTests(run, wire.Spec, run.Share.Specs)
		}
	}
}

// describeRun leaves out Ginkgo's seed, which the ginkgo command takes from the clock.
func (r *ShardRecorder) describeRun(run *session.SuiteRecord) string {
	args := (&suite.BuiltSuite{Args: run.Args}).SearchArgs().Without("ginkgo.seed")
	return r.portable(slices.Concat([]string{run.Share.Package + ".test"}, args))
}

// addTests takes what has run from the progress of the binary, and not from its division.
func (r *ShardRecorder) addTests(run *session.SuiteRecord, kind wire.TestKind, divided suite.DividedTests) {
	list := r.listOf(run.Share.Package, string(kind)+" "+divided.Digest)
	nameOf := map[wire.Test]string{}
	for i, name := range wire.PortableNames(divided.Selected) {
		nameOf[divided.Selected[i]] = name
		list.Planned = append(list.Planned, name)
	}
	for _, test := range slices.Concat(run.Begun, run.Skips) {
		if test.Kind != kind || run.Share.IsShared(test) {
			continue
		}
		if kind == wire.GoTest {
			test.Name, _, _ = strings.Cut(test.Name, "/")
		}
		if name, isPlanned := nameOf[test]; isPlanned {
			list.Ran = append(list.Ran, name)
		} else if kind == wire.GoTest { // the plan lacks fuzz targets
			list.Ran = append(list.Ran, test.Name)
		}
	}
}

// addFindings plans the saved findings that a whole run would account for: those of its suites, and those of other folders
// within its patterns.
func (r *ShardRecorder) addFindings(records *session.SessionRecords, replayed []string) {
	dirs := slices.Clone(records.Total().Omissions.WithFindings)
	for i := range records.Runs {
		if run := &records.Runs[i]; !run.OnlyListed() {
			dirs = append(dirs, run.Dir)
		}
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		saved, _ := racefile.Saved(dir) // the replay reports a damaged file
		isReplayed := slices.ContainsFunc(replayed, func(other string) bool { return userfile.RealPath(other) == dir })
		module := suite.ModuleOf(dir)
		for _, f := range saved {
			list := r.listOf(path.Join(module.Path, suite.RelativeTo(module.Dir, dir)), "saved findings")
			name := "the saved finding " + filepath.Base(f.Path)
			list.Planned = append(list.Planned, name)
			if isReplayed {
				list.Ran = append(list.Ran, name)
			}
		}
	}
}

// sortWork names each piece once, however often -count or a rerun has repeated it within the shard.
func (r *ShardRecorder) sortWork() {
	for _, list := range r.Work {
		slices.Sort(list.Planned)
		list.Planned = slices.Compact(list.Planned)
		slices.Sort(list.Ran)
		list.Ran = slices.Compact(list.Ran)
		mask.PublicWithin(list.Planned...) // the shard that runs a test may not know this shard's Secrets
	}
	slices.SortFunc(r.Work, func(a, b *workList) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Variant, b.Variant))
	})
}
