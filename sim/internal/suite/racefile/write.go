package racefile

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

const heading = `# vmreplay test replays this finding, and fails until it is fixed.
# To accept it for now, add a line "accepted: REASON".
`

// maxMessage bounds the suite's message in a file, in bytes. Gomega may print whole objects.
const maxMessage = 1000

// A document is the layout of a file. read.go declares the same fields.
type document struct {
	APIVersion string          `yaml:"apiVersion"`
	Kind       string          `yaml:"kind"`
	ID         string          `yaml:"id"`
	Accepted   text            `yaml:"accepted,omitempty"`
	Class      races.RaceClass `yaml:"class"`
	Package    string          `yaml:"package"`
	BuildFlags []string        `yaml:"buildFlags,flow,omitempty"`
	Args       []string        `yaml:"args,flow,omitempty"`
	Fakes      []string        `yaml:"fakes,flow,omitempty"`
	Nodes      bool            `yaml:"nodes,omitempty"`
	Date       time.Time       `yaml:"date"`
	Kubernetes string          `yaml:"kubernetes,omitempty"`
	MapOrder   string          `yaml:"mapOrder"`
	FastPaths  string          `yaml:"fastPaths"`
	Parallel   int             `yaml:"parallel,omitempty"`
	Seed       uint64          `yaml:"seed"`
	Goroutines uint64          `yaml:"goroutines,omitempty"`
	Tests      []scheduled     `yaml:"tests"`
	Probe      *probe          `yaml:"probe,omitempty"`
	Observed   observed        `yaml:"observed"`
}

type scheduled struct {
	Test     text           `yaml:"test"`
	Schedule fault.Schedule `yaml:"schedule,omitempty"`
	Digits   []string       `yaml:"versionGainsDigitBefore,omitempty"`
}

type observed struct {
	In         wire.TestKind    `yaml:"in,omitempty"`
	Declared   text             `yaml:"declared,omitempty"`
	Rule       probes.ProbeRule `yaml:"rule,omitempty"`
	Object     text             `yaml:"object,omitempty"`
	Title      text             `yaml:"title,omitempty"`
	Fix        text             `yaml:"fix,omitempty"`
	Trigger    []text           `yaml:"trigger,omitempty"`
	Message    text             `yaml:"message,omitempty"`
	At         text             `yaml:"at,omitempty"`
	Stack      []text           `yaml:"stack,omitempty"`
	DataRace   []access         `yaml:"dataRace,omitempty"`
	Cause      text             `yaml:"cause,omitempty"`
	Source     text             `yaml:"source,omitempty"`
	Operations []operation      `yaml:"operations,omitempty"`
	Waits      []text           `yaml:"waits,omitempty"`
	Evidence   []text           `yaml:"evidence,omitempty"`
	Unfinished bool             `yaml:"unfinished,omitempty"`
	Timeout    bool             `yaml:"timeout,omitempty"`
	Outside    bool             `yaml:"outsideTests,omitempty"`
	SearchSeed uint64           `yaml:"searchSeed,omitempty"`
	Advice     string           `yaml:"advice,omitempty"`
	OtherSpecs races.SpecSet    `yaml:"otherSpecs,omitempty"`
}

type operation struct {
	What  text   `yaml:"what"`
	Test  text   `yaml:"test,omitempty"`
	Point text   `yaml:"point,omitempty"`
	Stack []text `yaml:"stack,omitempty"`
}

// A text comes from the suite.
type text string

// MarshalYAML quotes a text that has white space at an end, for which the library may write a block that it cannot read.
func (t text) MarshalYAML() (any, error) {
	s := strings.ToValidUTF8(string(t), "\uFFFD")
	if s != strings.TrimSpace(s) {
		return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: s}, nil
	}
	return s, nil
}

// Text returns the content of the file, with its secrets masked.
func (f *RaceFile) Text() string {
	r := &f.Race
	for _, e := range r.Schedule.Entries {
		scheduleText, _ := yaml.Marshal(scheduledOf(e)) // the whole document reports an error
		mask.PublicWithin(e.Name, string(scheduleText))
	}
	mask.PublicWithin(f.Package)
	mask.NameFlags(f.Args)
	d := document{
		APIVersion: scenario.APIVersion, Kind: kind, ID: r.ID, Accepted: text(f.Accepted), Class: r.Class, Package: f.Package,
		BuildFlags: f.BuildFlags, Args: f.Args, Fakes: f.Fakes.Names, Nodes: f.Fakes.HasObjects, Date: f.Start.UTC(),
		Kubernetes: r.Kubernetes.String(), MapOrder: f.mapOrder, FastPaths: f.fastPaths, Parallel: f.parallel,
		Seed: r.Schedule.Seed, Goroutines: r.Schedule.Goroutines, Observed: observe(r, f.moduleDir()),
	}
	if f.omitsVersion {
		d.Kubernetes = ""
	}
	d.Probe = probeOf(r.Schedule.Probe)
	d.Observed.Source = text(f.causeText)
	for _, e := range r.Schedule.Entries {
		d.Tests = append(d.Tests, scheduledOf(e))
	}
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := cmp.Or(e.Encode(d), e.Close()); err != nil {
		panic("encoding a finding as YAML: " + err.Error())
	}
	return heading + mask.Text(b.String())
}

func observe(r *races.Race, moduleDir string) observed {
	clean := func(s string) text { return text(mask.Text(Portable(s, moduleDir))) }
	line := func(f wire.StackLine) text {
		if f.File == "" {
			return ""
		}
		return clean(f.String() + " " + f.Function)
	}
	o := observed{
		In: r.Test.Kind, Declared: clean(r.Test.Place), Trigger: each(r.Trigger, clean), Message: clean(Brief(r.Failure.Message)),
		At: line(r.Failure.Place), Stack: each(r.Failure.Stack, line), Cause: line(r.Cause), Evidence: each(r.Evidence, clean), Unfinished: r.IsUnfinished,
		SearchSeed: r.SearchSeed,
		Timeout:    r.IsTimeout,
		Outside:    r.IsOutsideTests,
		Advice:     r.Advice,
		Rule:       r.Verdict.Rule,
		Object:     text(r.Verdict.Kind),
		Title:      clean(r.Verdict.Title),
		Fix:        clean(r.Verdict.Fix),
		OtherSpecs: r.OtherSpecs,
		Waits:      each(r.Waits, clean),
		DataRace:   accessesOf(r.Failure.DataRace, line),
	}
	if len(o.Message) > maxMessage {
		o.Message = text(strings.ToValidUTF8(string(o.Message[:maxMessage-len("…")]), "") + "…")
	}
	for _, s := range r.Sides {
		if s.Test == r.Test.Name { // a renamed spec then needs one edit
			s.Test = ""
		}
		o.Operations = append(o.Operations, operation{clean(s.Text), text(s.Test), text(s.Point), each(s.Stack, line)})
	}
	return o
}

func each[T any](all []T, convert func(T) text) (texts []text) {
	for _, one := range all {
		texts = append(texts, convert(one))
	}
	return texts
}

// clutter matches the fields of an error, which Gomega prints after the error's text, and spaces at the end of a line.
var clutter = regexp.MustCompile(`(?ms)\n    \{$.*?^    \}| +$`)

// Brief removes from a suite's message what tells a reader nothing.
func Brief(message string) string { return clutter.ReplaceAllString(message, "") }

var (
	// address matches a pointer, with the bar that Gomega prints before it.
	address     = regexp.MustCompile(`( \| )?\b0x[0-9a-f]{6,}\b`)
	moduleCache = regexp.MustCompile(`/[^\s"']*/pkg/mod/`)
	// aliasRoot matches the folder of the patched modules, which is in Go's build cache.
	aliasRoot = regexp.MustCompile(`/[^\s"']*(/vmreplay-modules/)`)
)

// Portable removes from a text of a suite what differs between machines: the addresses of pointers, and the folders of
// the module, the module cache, temporary files and the user.
func Portable(s, moduleDir string) string {
	s = address.ReplaceAllStringFunc(s, func(match string) string {
		if match[0] == ' ' {
			return ""
		}
		return "0x…"
	})
	s = aliasRoot.ReplaceAllString(s, "$1")
	s = moduleCache.ReplaceAllString(s, "")
	home, _ := os.UserHomeDir() // without one, no text has it
	for _, folder := range [][2]string{{moduleDir, ""}, {os.TempDir(), "$$TMPDIR/"}, {home, "~/"}} {
		if dir := filepath.Clean(folder[0]) + "/"; len(dir) > 2 && strings.Contains(s, dir) {
			s = regexp.MustCompile(`\B`+regexp.QuoteMeta(dir)).ReplaceAllString(s, folder[1])
		}
	}
	return strings.TrimSpace(s)
}
