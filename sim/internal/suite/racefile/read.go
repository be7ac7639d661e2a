package racefile

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	idPattern    = regexp.MustCompile(`^[0-9a-f]{8}$`)
	framePattern = regexp.MustCompile(`^(.+?):(\d{1,9})(?: (.+))?$`)
)

// minorOfUnversionedFiles is the Kubernetes 1.x on which the races were found whose files name no version.
const minorOfUnversionedFiles = 37

// read reads a file, and leaves RaceFile.Dir empty.
func read(fsys fs.FS, name string) (*RaceFile, error) {
	f, scope := &RaceFile{parallel: 1, mapOrder: perInstant, fastPaths: fastPathsUnused, omitsVersion: true}, syntax.NewScope(syntax.Catalog{})
	f.Race.Kubernetes = kubeversion.Nearest(minorOfUnversionedFiles)
	if r := scope.Open(fsys, name); r != nil && r.IsA(scenario.APIVersion, kind) {
		r.Read(r.Root, reader{r}.file(f))
		if s := f.Race.Schedule; len(s.Entries) > 0 && len(s.Faults()) == 0 && f.Race.Test.Kind == "" { // such a file would test nothing
			r.Errorf(r.Pos(r.Root), `expected a "schedule" or the section "observed", found neither: the file may be cut off, so restore it or search again`)
		}
		if err := checkProbe(&f.Race); err != nil {
			r.Errorf(r.Pos(r.Root), "%v", err)
		}
	}
	if err := scope.Finish(name); err != nil {
		return nil, err
	}
	f.Race.Test.Name = f.Race.Schedule.Last().Name
	if f.Race.Advice == releasedCrashAdvice {
		f.Race.Advice = ""
	}
	for i, side := range f.Race.Sides {
		if side.Point != "" && side.Test == "" {
			f.Race.Sides[i].Test = f.Race.Test.Name
		}
	}
	return f, nil
}

// releasedCrashAdvice marks a crash after an injected error in the files of earlier releases. That crash is a finding.
const releasedCrashAdvice = "crash"

// A reader declares the fields of a file.
type reader struct{ in *syntax.Reader }

func (r reader) file(f *RaceFile) syntax.Mapping {
	s := &f.Race.Schedule
	return syntax.Mapping{What: "the finding", Fields: append(r.in.Header(scenario.APIVersion, kind),
		r.scalar("id", "eight hexadecimal digits", func(id string) bool {
			f.Race.ID = id
			return idPattern.MatchString(id)
		}).Needed(),
		r.in.Text("accepted", "why the finding fails nothing", &f.Accepted).Then(r.rejectRefusal),
		r.in.Word("class", "whose race it is", "class", (*string)(&f.Race.Class), []string{string(races.ControllerBug), string(races.TestRace), string(races.Undecided)}).Needed(),
		r.scalar("package", "a folder of the module, such as ./internal/controller", func(dir string) bool {
			f.Package = dir
			return filepath.IsLocal(dir)
		}).Needed(),
		r.list(r.scalar("buildFlags", "-race or -tags=LIST", func(flag string) bool { // other flags, such as -toolexec, run programs
			f.BuildFlags = append(f.BuildFlags, flag)
			return flag == "-race" || strings.HasPrefix(flag, "-tags=")
		})),
		r.texts("args", (*[]string)(&f.Args)),
		r.list(r.scalar("fakes", "the name of a fake, such as garbage-collector", func(name string) bool {
			f.Fakes.Names = append(f.Fakes.Names, name)
			return slices.Contains(cluster.Names(cluster.Fakes()), name)
		})),
		r.in.Bool("nodes", "adds the nodes and the storage class of a working cluster", &f.Fakes.HasObjects),
		r.scalar("date", "a time of this century, such as 2026-05-01T12:00:00Z", func(date string) bool {
			return f.Start.UnmarshalText([]byte(date)) == nil && f.Start.Year()/100 == 20
		}).Needed(),
		r.scalar("kubernetes", "a version from "+kubeversion.Range(), func(version string) bool {
			f.omitsVersion = false
			err := f.Race.Kubernetes.UnmarshalText([]byte(version))
			return err == nil
		}),
		r.in.OneOf("mapOrder", "how often a map draws its order", &f.mapOrder, perLoop, perInstant),
		r.in.OneOf("fastPaths", "whether libraries take their fast paths", &f.fastPaths, fastPathsUsed, fastPathsUnused),
		r.scalar("parallel", "a whole number of at least 1", func(text string) bool {
			n, err := strconv.Atoi(text)
			f.parallel = n
			return err == nil && n >= 1
		}),
		r.seed("seed", &s.Seed).Needed(),
		r.seed("goroutines", &s.Goroutines),
		syntax.List(r.in, "tests", "the tests that run; the last one fails", &s.Entries, r.entry).Then(func(n *yaml.Node) {
			if len(s.Entries) == 0 {
				r.in.Errorf(r.in.Pos(n), "tests: expected at least the test that fails, found none")
			}
		}).Needed(),
		r.probe(s),
		r.in.Mapping("observed", "what the search has seen", r.observed(&f.Race, &f.causeText)),
	)}
}

// rejectRefusal rejects "accepted: no", which would accept the finding with the reason "no".
func (r reader) rejectRefusal(n *yaml.Node) {
	var isAccepted bool
	err := yaml.Unmarshal([]byte(strings.ToLower(n.Value)), &isAccepted)
	if err == nil && !isAccepted && n.Value != "" {
		r.in.Errorf(r.in.Pos(n), "accepted: expected the reason why the finding fails nothing, found %q: remove the line to let the finding fail", n.Value)
	}
}

func (r reader) entry(e *races.FaultedTest) syntax.Mapping {
	return syntax.Mapping{What: "the test", Fields: syntax.Fields{
		r.in.AnyText("test", "the name of a Go test, or the full text of a spec", &e.Name).Needed(),
		syntax.List(r.in, "schedule", "the faults", (*[]engine.Fault)(&e.Faults), func(f *engine.Fault) syntax.Mapping { return fault.Entry(r.in, f) }).Then(func(n *yaml.Node) {
			for _, f := range e.Faults {
				if err := checkFault(f); err != nil {
					r.in.Errorf(r.in.Pos(n), "%v", err)
				}
			}
		}),
		r.digits(e),
	}}
}

func (r reader) observed(race *races.Race, causeText *string) syntax.Mapping {
	return syntax.Mapping{What: "the observation", Fields: syntax.Fields{
		r.in.OneOf("in", "the kind of test that fails", (*string)(&race.Test.Kind), string(wire.GoTest), string(wire.Spec)),
		r.in.Text("declared", "the file and line of the spec", &race.Test.Place),
		r.rule(&race.Verdict.Rule),
		r.in.Text("object", "the kind of the object that shows the violation", &race.Verdict.Kind),
		r.in.AnyText("title", "what the probe has shown", &race.Verdict.Title),
		r.in.AnyText("fix", "what to change", &race.Verdict.Fix),
		r.texts("trigger", &race.Trigger),
		r.in.AnyText("message", "the suite's message", &race.Failure.Message),
		r.frame("at", func(f wire.StackLine) { race.Failure.Place = f }),
		r.stack(&race.Failure.Stack),
		r.dataRace(&race.Failure),
		r.frame("cause", func(f wire.StackLine) { race.Cause = f }),
		r.in.Text("source", "the code in that line", causeText),
		syntax.List(r.in, "operations", "the operations that race", &race.Sides, func(s *races.RaceSide) syntax.Mapping {
			return syntax.Mapping{What: "the operation", Fields: syntax.Fields{
				r.in.Text("what", "who does what", &s.Text).Needed(),
				r.in.AnyText("test", "the test that has the operation, if that is not the last one", &s.Test),
				r.in.Text("point", "the operation's name within its test", &s.Point),
				r.stack(&s.Stack),
			}}
		}),
		r.texts("waits", &race.Waits),
		r.texts("evidence", &race.Evidence),
		r.in.Bool("unfinished", "the search ended before the analysis did", &race.IsUnfinished),
		r.in.Bool("timeout", "the failure needs an operation that is slower than the test's limit", &race.IsTimeout),
		r.in.Bool("outsideTests", "the suite fails although all its tests pass", &race.IsOutsideTests),
		r.seed("searchSeed", &race.SearchSeed),
		r.in.OneOf("advice", "the controller's conduct, if no test objects to it", &race.Advice, append([]string{releasedCrashAdvice}, races.AdviceKinds...)...),
		r.in.AnyText("otherSpecs", "digests of the names of the suite's other specs", (*string)(&race.OtherSpecs)),
	}}
}

// scalar declares a field whose text set stores, whichever type YAML gives it. set reports whether the text is valid.
func (r reader) scalar(name, expected string, set func(string) bool) syntax.Field {
	return syntax.Field{Name: name, About: expected, Type: expected, Read: func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode || !set(n.Value) {
			r.in.Errorf(r.in.Pos(n), "%s: expected %s, found %s", name, expected, syntax.Describe(n))
		}
	}}
}

// list declares a list of what a field reads. Its items may repeat.
func (r reader) list(item syntax.Field) syntax.Field {
	return syntax.Field{Name: item.Name, Type: "a list", Read: func(n *yaml.Node) { r.in.ReadList(n, item.Name, item.Read) }}
}

func (r reader) texts(name string, to *[]string) syntax.Field {
	return r.list(r.scalar(name, "text", func(s string) bool {
		*to = append(*to, s)
		return true
	}))
}

func (r reader) seed(name string, to *uint64) syntax.Field {
	return r.scalar(name, "a whole number of at least 0", func(s string) bool {
		n, err := strconv.ParseUint(s, 10, 64)
		*to = n
		return err == nil
	})
}

func (r reader) frame(name string, set func(wire.StackLine)) syntax.Field {
	return r.scalar(name, "FILE:LINE and an optional function", func(s string) bool {
		parts := framePattern.FindStringSubmatch(s)
		if parts != nil {
			line, _ := strconv.Atoi(parts[2]) // the pattern has checked it
			set(wire.StackLine{File: parts[1], Line: line, Function: parts[3]})
		}
		return parts != nil
	})
}

func (r reader) stack(to *[]wire.StackLine) syntax.Field {
	return r.list(r.frame("stack", func(f wire.StackLine) { *to = append(*to, f) }))
}
