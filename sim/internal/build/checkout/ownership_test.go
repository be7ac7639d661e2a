package checkout

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

var three = []Patch{{Name: "a", Path: "1-a.diff"}, {Name: "b", Path: "2-b.diff"}, {Name: "c", Path: "3-c.diff"}}

func names(sets []Set) []string {
	var all []string
	for _, s := range sets {
		all = append(all, s.Name)
	}
	return all
}

func TestSets(t *testing.T) {
	tests := []struct {
		name    string
		patches []Patch
		kinds   []string
		want    []string
	}{
		{"three patches", three, Kinds(), []string{"none", "only-a", "only-b", "only-c", "without-a", "without-b", "without-c", "all"}},
		{"two patches: each alone is the other left out", three[:2], Kinds(), []string{"none", "only-a", "only-b", "all"}},
		{"one patch", three[:1], Kinds(), []string{"none", "only-a"}},
		{"no patch", nil, Kinds(), []string{"none"}},
		{"some kinds, in any order", three, []string{All, EachOut}, []string{"without-a", "without-b", "without-c", "all"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			sets, err := Sets(test.patches, test.kinds)
			if diff := cmp.Diff(test.want, names(sets)); err != nil || diff != "" {
				t.Errorf("error %v, sets (-want +got):\n%s", err, diff)
			}
		})
	}
	if _, err := Sets(three, []string{"each-owt"}); err == nil || !strings.Contains(err.Error(), `did you mean "each-out"`) {
		t.Errorf("got %v, want a suggestion", err)
	}
}

// expected returns the checks that each patch set is expected to fail.
func expected(t *testing.T, v scenario.Verdicts) map[string][]string {
	t.Helper()
	sets, err := Sets(three, Kinds())
	if err != nil {
		t.Fatal(err)
	}
	s, err := Expect(&scenario.Scenario{Verdicts: v}, three, sets)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(s.Verdicts.Green) + len(s.Verdicts.Red); got != len(sets) {
		t.Errorf("%d verdicts, want one for each of the %d sets", got, len(sets))
	}
	red := map[string][]string{}
	for _, r := range s.Verdicts.Red {
		red[r.Variant] = r.Checks
	}
	return red
}

func TestExpect(t *testing.T) {
	x, y := []string{"x"}, []string{"y"}
	tests := []struct {
		name     string
		verdicts scenario.Verdicts
		want     map[string][]string
	}{
		{"nothing is red", scenario.Verdicts{Green: []string{"all", "none"}}, map[string][]string{}},
		{"one owner", scenario.Verdicts{Red: []scenario.Red{{Variant: "without-a", Checks: x}}},
			map[string][]string{"none": x, "only-b": x, "only-c": x, "without-a": x}},
		{"two owners", scenario.Verdicts{Red: []scenario.Red{{Variant: "without-a", Checks: x}, {Variant: "without-b", Checks: y}}},
			map[string][]string{"none": {"x", "y"}, "only-a": y, "only-b": x, "only-c": {"x", "y"}, "without-a": x, "without-b": y}},
		{"a set that is named wins", scenario.Verdicts{Green: []string{"only-b"}, Red: []scenario.Red{{Variant: "without-a", Checks: x}, {Variant: "none", Checks: y}}},
			map[string][]string{"none": y, "only-c": x, "without-a": x}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, expected(t, test.verdicts)); diff != "" {
				t.Errorf("red sets (-want +got):\n%s", diff)
			}
		})
	}
	bare, err := Expect(&scenario.Scenario{Verdicts: scenario.Verdicts{Green: []string{"only-b"}, Red: []scenario.Red{{Variant: "without-a", Checks: x}}}}, nil, []Set{{Name: None}})
	if err != nil || len(bare.Verdicts.Red) != 1 || bare.Verdicts.Red[0].Variant != None {
		t.Errorf("without a series: got %+v, %v, want none red", bare, err)
	}
	_, err = Expect(&scenario.Scenario{Verdicts: scenario.Verdicts{Red: []scenario.Red{{Variant: "without-aa", Pos: scenario.Pos{File: "s.yaml", Line: 7, Column: 5}}}}}, three, nil)
	if err == nil || !strings.Contains(err.Error(), `s.yaml:7:5: unknown patch set "without-aa" (did you mean "without-a"?)`) {
		t.Errorf("got %v", err)
	}
}

// results returns run results in which each scenario fails with exactly the named sets.
func results(t *testing.T, red map[string][]string) (*Subject, []report.Result) {
	t.Helper()
	sets, err := Sets(three, Kinds())
	if err != nil {
		t.Fatal(err)
	}
	var all []report.Result
	for _, name := range []string{"case-a", "case-b", "calm"} {
		for _, set := range sets {
			r := report.Result{Scenario: name, Path: name + ".yaml", Controller: "tree", Variant: set.Name, Verdict: report.Pass, Expected: report.Pass}
			for _, s := range red[name] {
				if s == set.Name {
					r.Verdict, r.Expected = report.Fail, report.Fail
					r.Checks = []report.Check{{Name: "set-up", Message: "not set up"}}
				}
			}
			all = append(all, r)
		}
	}
	return &Subject{Patches: three, Sets: sets}, all
}

var owned = map[string][]string{
	"case-a": {"none", "only-b", "only-c", "without-a"},
	"case-b": {"none", "only-a", "only-c", "without-b"},
}

func TestJudge(t *testing.T) {
	tests := []struct {
		name     string
		inert    []string
		mutate   func([]report.Result)
		want     []string // the Check field of each expected finding
		wantText string
	}{
		{"a refactoring", nil, nil, []string{CheckInert}, "3-c.diff changes no verdict"},
		{"a refactoring that is allowed", []string{"c"}, nil, nil, ""},
		{"a patch that is allowed without need", []string{"b", "c"}, nil, []string{CheckInert}, "2-b.diff is listed under --allow-inert, but changes the verdict of case-b"},
		{"a control turns red", []string{"c"}, func(rs []report.Result) { rs[17].Verdict = report.Fail }, []string{CheckControl}, "calm is a control, but red with patch set only-a"},
		{"another verdict", []string{"c"}, func(rs []report.Result) { rs[0].Unexpected = "expected green" }, []string{CheckVerdict}, "case-a, patch set none: expected green"},
		{"no verdict", []string{"c"}, func(rs []report.Result) { rs[0].Status = report.Hung }, []string{CheckRun}, "case-a, patch set none: hung"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s, rs := results(t, owned)
			if test.mutate != nil {
				test.mutate(rs)
			}
			o, err := s.Judge(rs, []string{"calm"}, test.inert)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			var text string
			for _, f := range o.Findings {
				got, text = append(got, f.Check), text+f.Text
			}
			if diff := cmp.Diff(test.want, got); diff != "" || !strings.Contains(text, test.wantText) {
				t.Errorf("findings (-want +got):\n%s\n%q in %q", diff, test.wantText, text)
			}
		})
	}
	s, rs := results(t, owned)
	if _, err := s.Judge(rs, nil, []string{"d"}); err == nil || !strings.Contains(err.Error(), "--allow-inert: unknown patch") {
		t.Errorf("got %v", err)
	}
}

func TestOwners(t *testing.T) {
	s, rs := results(t, owned)
	o, err := s.Judge(rs, nil, []string{"c"})
	if err != nil {
		t.Fatal(err)
	}
	want := []Owner{
		{Name: "a", Path: "1-a.diff", Owns: []string{"case-a"}, Judged: true},
		{Name: "b", Path: "2-b.diff", Owns: []string{"case-b"}, Judged: true},
		{Name: "c", Path: "3-c.diff", Judged: true},
	}
	if diff := cmp.Diff(want, o.Patches); diff != "" {
		t.Errorf("owners (-want +got):\n%s", diff)
	}
}

func TestWriters(t *testing.T) {
	s, rs := results(t, owned)
	rs[0].Warnings = []report.Warning{{Message: "an ignored field", File: "a.yaml", Line: 2, Column: 3}}
	o, err := s.Judge(rs, []string{"calm"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var table, markdown, junit, text bytes.Buffer
	for _, err := range []error{o.Table(&table, report.TableOptions{}), o.Markdown(&markdown), o.JUnit(&junit), o.JSON(&text)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	wants := []struct{ what, got, want string }{
		{"table", table.String(), "PATCH  OWNS\na      case-a\nb      case-b\nc      nothing: inert\n\ninert-patch: 3-c.diff"},
		{"markdown", markdown.String(), "| case-a | red | green | red | red | red | green | green | green |"},
		{"markdown", markdown.String(), "- **inert-patch**: 3-c.diff"},
		{"table", table.String(), "a.yaml:2:3: warning: an ignored field"},
		{"markdown", markdown.String(), "Warning: a.yaml:2:3: an ignored field"},
		{"json", text.String(), `"an ignored field"`},
		{"junit", junit.String(), `classname="gate.every patch changes a verdict" name="c"`},
	}
	for _, w := range wants {
		if !strings.Contains(w.got, w.want) {
			t.Errorf("%s: %q is not in\n%s", w.what, w.want, w.got)
		}
	}
	if failed := o.Inert(); len(failed) != 1 || failed[0].Variant != "c" {
		t.Errorf("want a failed result for patch c only, got %+v", failed)
	}
	var doc struct {
		OK      bool
		Patches []struct {
			Patch string
			Owns  []string
			Inert bool
		}
	}
	if err := json.Unmarshal(text.Bytes(), &doc); err != nil || doc.OK || len(doc.Patches) != 3 || !doc.Patches[2].Inert {
		t.Errorf("error %v, JSON %s", err, text.String())
	}
}

func TestAPatchDoesNotOwnWhatItBreaks(t *testing.T) {
	s, rs := results(t, map[string][]string{"case-a": owned["case-a"], "calm": {"only-a", "without-b", "without-c", "all"}})
	o, err := s.Judge(rs, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := o.Patches[0].summary(), "case-a; breaks: calm"; got != want {
		t.Errorf("want %q, found %q", want, got)
	}
}

func TestEveryFormatListsTheBugsThatRemain(t *testing.T) {
	s, rs := results(t, owned)
	fix := &operator.UpstreamFix{PullRequest: "acme/toy#7", Commit: "def5678", Releases: []string{"v1.2.3"}}
	s.Known.Bugs = []operator.ProductBug{{Effect: "Nothing is set up.", Fix: fix, Fails: map[string][]string{"case-a": {"set-up"}}}}
	formats := func(results []report.Result) []string {
		o, err := s.Judge(results, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		var table, markdown, text strings.Builder
		if err := errors.Join(o.Table(&table, report.TableOptions{}), o.Markdown(&markdown), o.JSON(&text)); err != nil {
			t.Fatal(err)
		}
		return []string{table.String(), markdown.String(), text.String()}
	}
	for _, text := range formats(rs) {
		if strings.Contains(text, "v1.2.3") || strings.Contains(text, "remaining") {
			t.Errorf("want no list if a patch fixes the bug, got\n%s", text)
		}
	}
	lackingTheFix := slices.DeleteFunc(rs, func(r report.Result) bool { return !slices.Contains(owned["case-a"], r.Variant) })
	for _, text := range formats(lackingTheFix) {
		if !strings.Contains(text, "Nothing is set up.") || !strings.Contains(text, "v1.2.3") {
			t.Errorf("want the effect and the release, got\n%s", text)
		}
	}
}
