package docs_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

// A check may fail a gate only if at least leastTrue percent of its findings are true. Fewer than leastFindings say too little.
const leastTrue, leastFindings = 80, 5

// A tally counts findings by their verdict.
type tally map[string]int

// A row names a line of the tables by rank: a set of operators and a rank.
type row struct{ operators, rank string }

// judged returns the verdicts of findings.tsv for each row, and for each check those of the findings above minor.
func judged(t *testing.T) (byRank map[row]tally, byCheck map[string]tally) {
	t.Helper()
	text, err := fs.ReadFile(checkout, "docs/findings.tsv")
	if err != nil {
		t.Fatal(err)
	}
	byRank, byCheck = map[row]tally{}, map[string]tally{}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		columns := strings.Split(line, "\t")
		if len(columns) != 9 {
			t.Fatalf("expected 9 columns, found %d in: %s", len(columns), line)
		}
		check, rank, verdict := columns[4], columns[5], columns[6]
		add(byRank, row{columns[0], rank}, verdict)
		if rank != "minor" && rank != "doubtful" {
			add(byCheck, check, verdict)
		}
	}
	return byRank, byCheck
}

func add[K comparable](to map[K]tally, key K, verdict string) {
	if to[key] == nil {
		to[key] = tally{}
	}
	to[key][verdict]++
}

// distinct returns the number of findings that repeat no other.
func (c tally) distinct() int { return c["true"] + c["minor"] + c["false"] }

func TestResultsAgreeWithTheJudgedFindings(t *testing.T) {
	page, err := fs.ReadFile(checkout, "docs/results.md")
	if err != nil {
		t.Fatal(err)
	}
	byRank, byCheck := judged(t)
	var rows []string
	for r, c := range byRank {
		rows = append(rows, fmt.Sprintf("| %s | %d | %d | %d | %d |", r.rank, c["true"], c["minor"], c["false"], c["repeat"]))
	}
	for check, c := range byCheck {
		if c.distinct() > 0 {
			rows = append(rows, fmt.Sprintf("| `%s` | %d | %d | %d %% |", check, c.distinct(), c["true"], 100*c["true"]/c.distinct()))
		}
	}
	for _, line := range rows {
		if !strings.Contains(string(page), line) {
			t.Errorf("expected this row in docs/results.md, found none: %s", line)
		}
	}
}

func TestEachCheckEarnsItsPlaceInTheGate(t *testing.T) {
	_, byCheck := judged(t)
	for check, c := range byCheck {
		if c.distinct() >= leastFindings && 100*c["true"] < leastTrue*c.distinct() {
			t.Errorf("%s: expected %d %% true findings, found %d of %d: repair the check, or make its findings doubtful in package doubt, and then judge new runs",
				check, leastTrue, c["true"], c.distinct())
		}
	}
}
