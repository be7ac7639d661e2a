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
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/record"
)

// A Run is one result and, unless it could not be had, what happened in it.
type Run struct {
	report.Result
	Record *record.Record
}

// Options of a page.
type Options struct {
	// Versions are for the foot of the page: what made it.
	Versions []string
	// Live is an address below which the page asks, as long as it is open, whether
	// it is still the newest; empty for a page that is a file.
	Live string
	// Problem is why the page does not show the newest state; empty if it does.
	Problem string

	limit int // instead of mostBytes
}

// Write writes the page, or after an error nothing.
func Write(w io.Writer, runs []Run, o Options) error {
	view := view{Options: o, Blocks: report.Blocks(Results(runs)), Runs: []entry{}, Style: style(), Script: script(), Policy: policy(o)}
	bundles := bundling{at: map[rowKey]int{}}
	anchors := map[string]int{}
	for i, r := range runs {
		e := newEntry(i, r)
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
	view.Wrong = wrongs(view.Runs)
	var err error
	if view.Bundles, err = bundles.pack(); err != nil {
		return err
	}
	if err := view.fit(bundles.all, cmp.Or(o.limit, mostBytes)); err != nil {
		return err
	}
	if view.Index, err = packedIndex(view.Runs); err != nil {
		return err
	}
	var b bytes.Buffer
	if err := layout().Execute(&b, view); err != nil {
		return err
	}
	_, err = w.Write(b.Bytes())
	return err
}

// Results are those of runs.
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
	LeftOut    int // timelines
	Wrong      []*wrong
	Baseline   []entry // the runs of which a baseline says something
	Index      string
	Bundles    []string
	Style      template.CSS
	Script     template.JS
	Policy     string
}

//go:embed assets
var assets embed.FS

// scripts are the parts of the page's program, in the order in which they need
// each other.
var scripts = []string{"dom", "time", "data", "yaml", "diff", "scale", "filter", "paint", "chart", "view", "details", "list", "compare", "address", "glimpse", "main"}

var script = sync.OnceValue(func() template.JS {
	var b strings.Builder
	b.WriteString("'use strict';\n(() => {\n")
	for _, name := range scripts {
		b.Write(asset(name + ".js"))
	}
	b.WriteString("})();\n")
	return template.JS(b.String())
})

var style = sync.OnceValue(func() template.CSS { return template.CSS(asset("page.css")) })

var layout = sync.OnceValue(func() *template.Template {
	// visible is what the script's function of that name does: a name must look
	// like what it is.
	visible := template.FuncMap{"visible": report.Printable}
	return template.Must(template.New("page").Funcs(visible).Parse(string(asset("page.html"))))
})

// asset reads an embedded file; that one is missing would be a mistake of the build.
func asset(name string) []byte {
	b, err := assets.ReadFile("assets/" + name)
	if err != nil {
		panic("page: " + err.Error())
	}
	return b
}

// policy allows the page's own script and style and nothing else: whatever a
// name or a message holds, it cannot run and cannot call out.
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

// An entry is what the page says of a run beside its record.
type entry struct {
	report.Result
	Index       int          `json:"index"`
	Anchor      template.URL `json:"anchor"`      // what an address calls it
	Description string       `json:"description"` // that of the scenario, on one line
	Verdict     string       `json:"verdict"`     // "red", "green" or the state that left no verdict
	Note        string       `json:"note"`        // "as expected", or how it differs
	Why         []string     `json:"why,omitempty"`
	Virtual     string       `json:"virtual"`
	Hash        string       `json:"hash"`
	Bundle      int          `json:"bundle"` // where its record is; -1 if there is none
}

// anchor names a run so that a link to it is good in the next report, too.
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
	if !r.AsExpected() {
		e.Note = "not as expected"
		if r.Unexpected != "" {
			e.Note += ": " + r.Unexpected
		}
	}
	return e
}

// Title names the run.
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

// packedIndex is what the page's script has to know before it opens a record.
func packedIndex(entries []entry) (string, error) {
	return squeezed(map[string]any{"runs": entries, "user": engine.User})
}
