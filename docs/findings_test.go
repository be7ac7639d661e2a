package docs_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

// verdictsByRank counts the findings of findings.tsv by their rank, and then by their verdict.
func verdictsByRank(t *testing.T) map[string]map[string]int {
	t.Helper()
	text, err := fs.ReadFile(checkout, "docs/findings.tsv")
	if err != nil {
		t.Fatal(err)
	}
	byRank := map[string]map[string]int{}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		columns := strings.Split(line, "\t")
		if len(columns) != 9 {
			t.Fatalf("expected 9 columns, found %d in: %s", len(columns), line)
		}
		rank, verdict := columns[5], columns[6]
		if byRank[rank] == nil {
			byRank[rank] = map[string]int{}
		}
		byRank[rank][verdict]++
	}
	return byRank
}

func TestResultsAgreeWithTheJudgedFindings(t *testing.T) {
	page, err := fs.ReadFile(checkout, "docs/results.md")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	var distinct, right int
	for rank, n := range verdictsByRank(t) {
		want = append(want, fmt.Sprintf("| %s | %d | %d | %d | %d |", rank, n["true"], n["minor"], n["false"], n["repeat"]))
		if rank != "minor" && rank != "doubtful" {
			distinct += n["true"] + n["minor"] + n["false"]
			right += n["true"]
		}
	}
	want = append(want, fmt.Sprintf("Of %d distinct findings above `minor`, %d were true", distinct, right))
	for _, text := range want {
		if !strings.Contains(string(page), text) {
			t.Errorf("expected this text in docs/results.md, found none: %s", text)
		}
	}
}
