package page

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/html"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

const hostile = `</script><script>broken()</script><img src=x onerror=broken()>"'` + "`${broken()}" + `<!-- &lt;`

func aRecord(text string) *record.Record {
	return &record.Record{
		End:   1,
		Lanes: []record.Lane{{Process: text, Sort: record.LaneRequests}},
		Steps: []record.Step{
			{At: 1.5, Raised: 0.5, Process: text, Verb: "get", Kind: text, Object: text, Outcome: text, State: 0},
			{At: 1.5, Raised: 1.5, Process: text, Verb: "get", Kind: text, Object: text, N: 2, Outcome: text, State: -1},
		},
		Checks: []record.Check{{Name: text, Message: text}},
		Blobs:  []json.RawMessage{json.RawMessage(`{"a":1}`)},
	}
}

func sample(text string) []Run {
	result := func(scenario, variant, verdict string) Run {
		return Run{Record: aRecord(text), Result: report.Result{
			Scenario: scenario, Controller: text, Variant: variant, Path: text, Verdict: verdict, Expected: report.Pass, Unexpected: text, Detail: text, Replay: text,
		}}
	}
	return []Run{result(text, "a", report.Pass), result(text, "b", report.Fail), result("other", "a", report.Pass)}
}

func write(t *testing.T, runs []Run) string {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, runs, Options{Versions: []string{hostile}, Problem: hostile}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// elements returns the elements and comments of a page, with the names of their attributes.
func elements(page string) (all []string) {
	z := html.NewTokenizer(strings.NewReader(page))
	for {
		switch z.Next() {
		case html.ErrorToken:
			return all
		case html.StartTagToken, html.SelfClosingTagToken:
			token := z.Token()
			names := token.Data
			for _, a := range token.Attr {
				names += " " + a.Key
			}
			all = append(all, names)
		case html.CommentToken:
			all = append(all, "comment")
		}
	}
}

// Text in results and records is never interpreted as markup: the page has the same elements as
// with harmless text.
func TestTextIsNeverMarkup(t *testing.T) {
	if diff := cmp.Diff(elements(write(t, sample("harmless"))), elements(write(t, sample(hostile)))); diff != "" {
		t.Errorf("the elements of the page depend on its texts (-harmless +hostile):\n%s", diff)
	}
}

// Characters that reverse the text direction, or that end a line in JavaScript, are shown as
// escapes.
func TestInvisibleCharactersAreEscaped(t *testing.T) {
	const turned = "a\u202egnp.b\u2028c"
	const shown = `a\u202egnp.b\u2028c`
	found := 0
	z := html.NewTokenizer(strings.NewReader(write(t, sample(turned))))
	inside := "" // the element that contains the next text
	for kind := z.Next(); kind != html.ErrorToken; kind = z.Next() {
		token := z.Token()
		texts := []string{}
		switch kind {
		case html.StartTagToken:
			inside = token.Data
			for _, a := range token.Attr {
				if !strings.HasPrefix(a.Key, "data-") { // the script escapes data attributes itself
					texts = append(texts, a.Val)
				}
			}
		case html.TextToken:
			if inside != "script" {
				texts = append(texts, token.Data)
			}
		case html.EndTagToken:
			inside = ""
		}
		for _, text := range texts {
			if strings.ContainsAny(text, "\u202e\u2028") {
				t.Errorf("<%s> shows %q", inside, text)
			}
			found += strings.Count(text, shown)
		}
	}
	if found < 5 {
		t.Errorf("the text was shown %d times: the test looks in the wrong places", found)
	}
}

func TestPageIsSelfContained(t *testing.T) {
	var b bytes.Buffer
	if err := Write(&b, sample("x"), Options{}); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	for _, word := range []string{"http://", "https://", " src="} {
		if i := strings.Index(strings.ReplaceAll(page, svgNamespace, ""), word); i >= 0 {
			t.Errorf("the page has %q: %s", word, page[max(0, i-60):min(len(page), i+60)])
		}
	}
	if !strings.Contains(page, "default-src &#39;none&#39;; script-src &#39;sha256-") {
		t.Error("the page does not block other scripts")
	}
}

// svgNamespace looks like a URL but is never fetched.
const svgNamespace = "http://www.w3.org/2000/svg"

func TestPageIsDeterministic(t *testing.T) {
	first, second := write(t, sample("x")), write(t, sample("x"))
	if first != second {
		t.Error("the same runs gave different pages")
	}
}

func TestBundleStoresSharedRowsOnce(t *testing.T) {
	b := newBundle()
	b.records = []member{{run: 0, record: aRecord("x")}, {run: 1, record: aRecord("x")}}
	if _, err := b.pack(); err != nil {
		t.Fatal(err)
	}
	if len(b.Blobs) != 1 || len(b.Lanes) != 1 || len(b.Lists["steps"]) != 2 || len(b.Lists["checks"]) != 1 {
		t.Errorf("two equal runs have %d blobs, %d lanes, %d steps, %d checks", len(b.Blobs), len(b.Lanes), len(b.Lists["steps"]), len(b.Lists["checks"]))
	}
	if diff := cmp.Diff(b.Runs[0], b.Runs[1]); diff != "" {
		t.Errorf("equal runs differ:\n%s", diff)
	}
	if diff := cmp.Diff([]int{0, 2}, b.Runs[0].Lists["steps"]); diff != "" {
		t.Errorf("steps as ranges (-want +got):\n%s", diff)
	}
}

func TestRanges(t *testing.T) {
	tests := []struct {
		name    string
		numbers []int
		want    []int
	}{
		{"none", nil, []int{}},
		{"one", []int{4}, []int{4, 1}},
		{"in order", []int{0, 1, 2}, []int{0, 3}},
		{"in two parts", []int{0, 1, 7, 8, 9}, []int{0, 2, 5, 3}},
		{"again", []int{3, 3}, []int{3, 1, -1, 1}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, ranges(test.numbers)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
