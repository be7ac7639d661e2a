package directed

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxFollowed bounds the lines that one run has to pass. A long log covers more than one run does.
const maxFollowed = 12

// ofAPIServer matches signs that an error comes from a request to the API server, and not from another program.
var ofAPIServer = regexp.MustCompile(`(?i)reconciler error|/apis?/|operation cannot be fulfilled|the server|etcdserver|admission webhook|\w \\*"[^" ]+" (not found|already exists|is forbidden)`)

// CodeUnderTest is the code under test. Its zero value stands for built-in controllers, whose source is not at hand.
type CodeUnderTest struct {
	// Dir is searched for logging calls. The paths of Program are relative to Module.
	Dir, Module string
	Program     *coverage.Codebase
	// FakeLogs has an example of each line that the fakes of the scenarios log.
	FakeLogs []string
}

// A Use says what the search does with a line of the report.
type Use string

// The uses of a line.
const (
	Followed  Use = "waypoint"  // a run has to log it
	Unmatched Use = "unmatched" // nothing in the source logs it
	Library   Use = "library"   // a library logs it whatever the operator does
	Elsewhere Use = "other-program"
	Surplus   Use = "surplus" // the report has more than maxFollowed
)

// A line is a log line of the report, matched against the source.
type line struct {
	logmatch.Pattern
	use Use
	// targets holds, for each text of the line, the places that have this text.
	targets [][]*coverage.TargetLine
}

// A Goal is what a run has to show in order to reproduce a report.
type Goal struct {
	*LogQuery
	source   CodeUnderTest
	lines    []*line
	followed []*line
	ends     []endState

	// measured is the last run that was measured, and progress the result.
	measured *run.Result
	progress *Nearness
}

// NewGoal matches a report against the source, and announces the result. It fails if nothing is left to search for.
func NewGoal(r *LogQuery, source CodeUnderTest) (*Goal, error) {
	var dirs []string
	if source.Dir != "" {
		dirs = append(dirs, source.Dir)
	}
	index, err := logmatch.NewIndex(dirs...)
	if err != nil {
		return nil, err
	}
	g := &Goal{LogQuery: r, source: source}
	for _, reported := range r.Report.Lines {
		l := &line{Pattern: index.Match(reported)}
		l.use = g.useOf(l)
		g.lines = append(g.lines, l)
	}
	if g.chooseFollowed(); !r.FromDump {
		g.ends = endStates(r.Report.Dump)
	}
	for _, section := range g.introduction() {
		r.OnSection(section)
	}
	return g, g.check()
}

// Unparsed returns the program's files whose log lines the goal cannot follow.
func (g *Goal) Unparsed() coverage.UnparsedFiles {
	if g.source.Program == nil {
		return nil
	}
	return g.source.Program.Unparsed
}

// LogsAnyLine reports whether the source below dir has the text of some line of a report.
func LogsAnyLine(dir string, r *bugreport.BugReport) (bool, error) {
	index, err := logmatch.NewIndex(dir)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(r.Lines, func(l bugreport.LogLine) bool { return len(index.Match(l).Sites) > 0 }), nil
}

func (g *Goal) useOf(l *line) Use {
	switch {
	case slices.ContainsFunc(g.source.FakeLogs, l.Matches):
		return Followed
	case len(l.Sites) > 0 && !slices.ContainsFunc(l.Sites, g.isBuiltIn):
		return Elsewhere
	case len(l.Sites) > 0:
		return Followed
	case l.Library():
		return Library
	case l.APIError() != "" && ofAPIServer.MatchString(l.Line.Text):
		return Followed
	case g.source.Dir == "" && (!l.Line.Bare || !slices.ContainsFunc(g.Report.Lines, func(other bugreport.LogLine) bool { return !other.Bare })):
		return Followed
	}
	return Unmatched
}

// isBuiltIn reports whether a site may be part of the program. The files of other modules are not known.
func (g *Goal) isBuiltIn(site logmatch.Site) bool {
	return g.source.Program.HasFile(g.position(site).File) || source.ModuleOf(filepath.Dir(site.File)) != g.source.Module
}

func (g *Goal) position(site logmatch.Site) coverage.Position {
	return coverage.Position{File: filepath.ToSlash(run.SeenFrom(g.source.Module, site.File)), Line: site.Line}
}

// chooseFollowed keeps the last warnings and errors, and then the last of the other lines.
func (g *Goal) chooseFollowed() {
	room := maxFollowed
	for _, severe := range []bool{true, false} {
		for _, l := range slices.Backward(g.lines) {
			if l.use != Followed || l.Line.Severe != severe {
				continue
			}
			if room--; room < 0 {
				l.use = Surplus
			}
		}
	}
	for _, l := range g.lines {
		if l.use == Followed {
			g.followed = append(g.followed, l)
			g.locate(l)
		}
	}
}

// locate finds the statements of a line's sites.
func (g *Goal) locate(l *line) {
	var texts []string
	for _, site := range l.Sites {
		target := g.source.Program.Target(g.position(site))
		if target == nil {
			continue
		}
		i := slices.Index(texts, site.Text)
		if i < 0 {
			i, texts, l.targets = len(texts), append(texts, site.Text), append(l.targets, nil)
		}
		l.targets[i] = append(l.targets[i], target)
	}
}

// check fails if the goal is empty.
func (g *Goal) check() error {
	const otherwise = "or describe the end state with --symptom or the output of kubectl get -o yaml. " +
		"If the report lists only steps, write them down with vmreplay new scenario NAME"
	switch {
	case g.FromDump && len(g.Report.Dump) == 0:
		return errors.New("--from-dump: expected the output of kubectl get -o yaml in the report, found no live object: add its file to the command")
	case len(g.followed) > 0 || len(g.ends) > 0 || g.Symptom != "":
		return nil
	case len(g.lines) == 0 && len(g.Report.Dump) > 0:
		return errors.New("expected log lines, or live objects with a phase, state, stage, conditions or a deletion in progress, found objects without these: " +
			"add the operator's log, or say with --symptom what is wrong with them")
	case len(g.lines) == 0:
		return errors.New("expected log lines or a panic in the report, found none: add a file with the operator's log, " + otherwise)
	case len(g.Unparsed()) > 0:
		return errors.New("expected log lines of the code under test, found none, but " + g.Unparsed().Problem())
	}
	return fmt.Errorf("expected log lines of the code under test, found %s that it does not log: they may come from another program or version. "+
		"Check out the reported version, select the program with --main, %s", render.Plural(len(g.lines), "line"), otherwise)
}

// Wants reports whether a run passes all followed lines, and ends as reported.
func (g *Goal) Wants(r *run.Result) bool {
	return r.Status == run.Judged && g.Measure(r).Complete() && (g.Symptom == "" || slices.Contains(r.Failed(), symptomCheck))
}

// Names reports whether a followed line has the name of a kind as a word, or its plural.
func (g *Goal) Names(kind string) bool {
	return slices.ContainsFunc(g.followed, func(l *line) bool {
		words := strings.FieldsFunc(l.Line.Text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, kind) || strings.EqualFold(word, kind+"s") })
	})
}

// Relevant reports for each sample whether the report may be about it: it names the sample's kind, or no
// other sample's creation comes nearer. runs holds the runs of those creations, which may be nil.
func (g *Goal) Relevant(kinds []string, runs []*run.Result) (relevant []bool) {
	values, named := make([]float64, len(runs)), make([]bool, len(runs))
	for i, r := range runs {
		if r != nil {
			values[i] = g.Measure(r).value()
		}
		named[i] = g.Names(kinds[i])
	}
	for i := range runs {
		best := values[i] == slices.Max(values)
		relevant = append(relevant, named[i] || best && !slices.Contains(named, true) || best && values[i] > slices.Min(values))
	}
	return relevant
}
