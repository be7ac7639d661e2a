package page

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// A Run is one result and, if available, the record of its timeline.
type Run struct {
	report.Result
	Record *record.Record
	// Evidence explains a failing run on the page of a search, and completes the objects of the timeline. It may be nil.
	Evidence *overview.PageEvidence
}

// Options configure a page.
type Options struct {
	// Versions are the versions of vmreplay and its libraries, for the page's footer.
	Versions []string
	// Live is a URL that the open page polls to learn whether it is out of date. It is empty for a
	// page that is written to a file.
	Live string
	// Problem says why the page is out of date. It is empty if the page is current.
	Problem string

	// Search, if set, makes the page open on the findings of a search instead of the matrix of the runs.
	Search *overview.PageSearch

	limit int // overrides maxTimelineBytes in tests
}

// Write writes the page. It writes nothing if rendering fails.
func Write(w io.Writer, runs []Run, o Options) error {
	view := view{Options: o, Blocks: report.Blocks(Results(runs)), Runs: []entry{}, Style: style(), Script: script(), Policy: policy(o)}
	bundles := bundling{at: map[rowKey]int{}}
	anchors := map[string]int{}
	for i, r := range runs {
		e := newEntry(i, r)
		if o.Search != nil {
			r.Record = withChecks(r.Record, r.Checks)
		}
		e.Bundle = bundles.add(i, r)
		e.Anchor = anchor(r.Result, anchors)
		view.Runs = append(view.Runs, e)
		if !r.AsExpected() {
			view.Unexpected++
		}
		if len(r.Baseline) > 0 {
			view.Baseline = append(view.Baseline, e)
		}
	}
	view.Failures = groupFailures(view.Runs)
	view.Featured = featuredBugs(view.Runs)
	var err error
	if view.Bundles, err = bundles.pack(); err != nil {
		return err
	}
	if err := view.fit(bundles.all, cmp.Or(o.limit, maxTimelineBytes)); err != nil {
		return err
	}
	if view.Index, err = packedIndex(view.Runs); err != nil {
		return err
	}
	if o.Search != nil {
		if view.Found, err = newSearchView(o.Search, runs, view.Runs); err != nil {
			return err
		}
	}
	var b bytes.Buffer
	if err := layout().Execute(&b, view); err != nil {
		return err
	}
	_, err = w.Write(b.Bytes())
	return err
}

// Results returns the results of the runs.
func Results(runs []Run) []report.Result {
	rs := make([]report.Result, len(runs))
	for i, r := range runs {
		rs[i] = r.Result
	}
	return rs
}

type view struct {
	Options
	Blocks     []*report.Block
	Runs       []entry
	Unexpected int
	LeftOut    int // the number of timelines that were dropped to fit the size limit
	Failures   []*failure
	Featured   []featuredBug
	Found      *searchView
	Baseline   []entry // the runs that have remarks from the baseline file of known findings
	Index      string
	Bundles    []string
	Style      template.CSS
	Script     template.JS
	Policy     string
}

// ShowsTests reports whether the runs are the tests of a plain vmreplay test. The page then begins with the viewer.
func (v view) ShowsTests() bool { return len(v.Runs) > 0 && v.Runs[0].IsTest }

// HasSeveralRows reports whether the matrix has anything to filter.
func (v view) HasSeveralRows() bool {
	return slices.ContainsFunc(v.Runs, func(e entry) bool { return e.row() != v.Runs[0].row() })
}

// Variants returns the columns of all blocks of the matrix, each once.
func (v view) Variants() (all []string) {
	for _, e := range v.Runs {
		if !slices.Contains(all, e.Variant) {
			all = append(all, e.Variant)
		}
	}
	return all
}

//go:embed assets
var assets embed.FS

// scripts are the page's JavaScript files, in dependency order.
var scripts = []string{"dom", "time", "data", "yaml", "diff", "scale", "filter", "paint", "chart", "parting", "matrix", "view", "details", "revisions", "objects", "list", "compare", "url", "preview", "source", "search", "main"}

var script = sync.OnceValue(func() template.JS {
	var b strings.Builder
	b.WriteString("'use strict';\n(() => {\n")
	for _, name := range scripts {
		b.Write(asset(name + ".js"))
	}
	b.WriteString("})();\n")
	return template.JS(b.String())
})

var style = sync.OnceValue(func() template.CSS {
	return template.CSS(slices.Concat(asset("page.css"), asset("objects.css"), asset("search.css")))
})

var layout = sync.OnceValue(func() *template.Template {
	// Like the JavaScript function of the same name, visible escapes invisible characters, so that
	// a name cannot be disguised.
	funcs := template.FuncMap{"visible": report.Printable, "count": render.Plural}
	return template.Must(template.New("page").Funcs(funcs).Parse(string(slices.Concat(asset("page.html"), asset("search.html"), asset("finding.html"), asset("coverage.html"), asset("tests.html"), asset("featured.html")))))
})

// asset returns an embedded file. It panics if the file is missing, which is a build error.
func asset(name string) []byte {
	b, err := assets.ReadFile("assets/" + name)
	if err != nil {
		panic("page: " + err.Error())
	}
	return b
}

// policy returns a Content Security Policy that allows only the page's own script and style. Text
// in a name or a message therefore cannot run code or make requests.
func policy(o Options) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	connect := "'none'"
	if o.Live != "" {
		connect = "'self'"
	}
	return fmt.Sprintf("default-src 'none'; script-src %s; style-src %s; img-src data:; connect-src %s; base-uri 'none'; form-action 'none'",
		hash(string(script())), hash(string(style())), connect)
}

// An entry is the summary of one run that the page embeds in addition to the run's timeline record.
type entry struct {
	report.Result
	Index       int          `json:"index"`
	Anchor      template.URL `json:"anchor"`      // the run's name in the URL fragment
	Description string       `json:"description"` // the scenario's description, on one line
	Verdict     string       `json:"verdict"`     // "red", "green", or the status of a run without a verdict
	Note        string       `json:"note"`        // "as expected", or how the run differs from its expected verdict
	Surprise    bool         `json:"surprise"`    // the verdict is unexpected
	Why         []string     `json:"why,omitempty"`
	Virtual     string       `json:"virtual"`
	Hash        string       `json:"hash"`
	Bundle      int          `json:"bundle"` // the index of the bundle that holds the run's timeline, or -1
	// Operators are the processes whose lanes come first. They are set only for a finding of a search, and for a suite.
	Operators []string `json:"operators,omitempty"`
	// Mark and PartingText show Result.Parting.
	Mark        *report.PartingMark `json:"mark,omitempty"`
	PartingText string              `json:"partingText,omitempty"`
	// Found holds the values that the first failed check reads when it fails.
	Found []string `json:"-"`
	// Test is set for a test of a plain run.
	Test *testEntry `json:"test,omitempty"`
}

// A testEntry holds the check of a test, which the page shows even if the test has no timeline.
type testEntry struct {
	Checks []report.Check `json:"checks,omitempty"`
}

// anchor returns a name for a run that is stable across reports, so that links keep working.
func anchor(r report.Result, taken map[string]int) template.URL {
	name := notInAnchors.ReplaceAllString(r.Scenario, "-") + "/" + notInAnchors.ReplaceAllString(r.Variant, "-")
	taken[name]++
	if n := taken[name]; n > 1 {
		name += fmt.Sprintf("~%d", n)
	}
	return template.URL(name)
}

var notInAnchors = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

func newEntry(i int, r Run) entry {
	e := entry{
		Result: r.Result, Index: i, Description: strings.Join(strings.Fields(r.Description), " "), Verdict: colour(r.Result), Note: "as expected", Why: r.Why,
		Virtual: time.Duration(r.VirtualSeconds * float64(time.Second)).Round(time.Millisecond).String(), Hash: fmt.Sprintf("%016x", r.Hash),
	}
	if r.Parting != nil {
		e.Mark = &r.Parting.Mark
		e.PartingText = r.PartingText()
	}
	if r.Featured && r.Record != nil {
		e.Found = valuesAtFailure(r.Record)
	}
	if r.IsTest {
		e.Test = &testEntry{Checks: r.Checks}
	}
	if isOfSuite(r) {
		e.Operators = []string{r.Record.Tester}
	} else if r.Cause != "" && r.Evidence != nil {
		e.Operators = r.Evidence.Operators
	}
	if !r.AsExpected() {
		e.Surprise, e.Note = true, "not as expected"
		if r.Unexpected != "" {
			e.Note += ": " + r.Unexpected
		}
	}
	return e
}

// Title returns the scenario and variant of the run.
func (e entry) Title() string { return e.Scenario + ", variant " + e.Variant }

func colour(r report.Result) string {
	switch {
	case r.Status == report.Nondeterministic || r.Status == report.Hung:
		return r.Status
	case r.Green():
		return "green"
	}
	return "red"
}

// packedIndex returns the compressed list of runs, which the script loads before any record.
func packedIndex(entries []entry) (string, error) {
	return compress(map[string]any{"runs": entries, "user": engine.User})
}
