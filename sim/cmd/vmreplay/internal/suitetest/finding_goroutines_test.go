package suitetest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const lostSale = `apiVersion: vmreplay/v1alpha1
kind: SuiteFinding
id: 4567abcd
class: controller
package: ./testdata/tickets
date: 2026-05-01T00:00:00Z
seed: 1
tests:
  - test: TestSell
    schedule: [{point: 'goroutine: lock in Office.Sell #1', delay: 2ms}]
observed:
  at: testdata/tickets/tickets_test.go:23
  operations:
    - {what: the second read, point: 'goroutine: lock in Office.Sold from Office.Sell #2'}
    - {what: the first write, point: 'goroutine: lock in Office.Sell #1'}
`

// lostVisit has no verdict, and is from a commit with other line numbers.
const lostVisit = `WARNING: DATA RACE
Write at 0x00c000120010 by goroutine 9:
  example.com/goroutines/testdata/tickets.(*Office).Visit()
      /builds/testdata/tickets/tickets.go:20 +0x44

Previous write at 0x00c000120010 by goroutine 8:
  example.com/goroutines/testdata/tickets.(*Office).Visit()
      /builds/testdata/tickets/tickets.go:20 +0x44

Goroutine 9 (running) created at:
  example.com/goroutines/testdata/tickets.TestVisit()
      /builds/testdata/tickets/tickets_test.go:16 +0x30
`

func inTickets(t *testing.T, args ...string) testRun {
	return vmreplay(t, goroutinesFixture, args...)
}

// temporaryInput returns the path of a new file.
func temporaryInput(t *testing.T, name, content string) string {
	dir := t.TempDir()
	write(t, dir, map[string]string{name: content})
	return filepath.Join(dir, name)
}

func TestCommandsTakeAFindingWithAStall(t *testing.T) {
	file := temporaryInput(t, "sale.yaml", lostSale)
	inTickets(t, "show", file, "--points").expect(exitFailed, `Office.Sell #1\n +! fault: is held for 2ms\n +! race: \(2 of 2\)`,
		`^goroutine: start in twice from the test #2 `, `bug of the code +4567abcd`, `Trigger +goroutine: lock`)
	inTickets(t, "confirm", file).expect(exitInconclusive, `cannot be tried`, `only the simulation can hold`)

	html := filepath.Join(t.TempDir(), "race.html")
	inTickets(t, "run", file, "--repeat=2", "--report=html="+html).expect(exitFailed)
	for _, want := range []string{"race: operation 1 of 2", "fault: is held for 2ms", "step of a goroutine"} {
		if !strings.Contains(contentOf(t, html), want) {
			t.Errorf("the page lacks %q", want)
		}
	}

	renamed := temporaryInput(t, "sale.yaml", strings.Replace(lostSale, "TestSell", "TestFormerName", 1))
	inTickets(t, "test", "--replay", renamed).expect(exitFailed, `"TestFormerName" to "TestSell"`)
}

func TestReproduceTakesTheReportOfTheDetector(t *testing.T) {
	const cgo = "CGO_ENABLED=1"
	log := temporaryInput(t, "ci.log", lostVisit)
	output, _ := inTickets(t, "reproduce", log, "--budget=4").with(cgo).expect(exitFailed, `"TestVisit" has a data race`, `result +reproduced`)
	replay := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(output)
	if replay == nil {
		t.Fatalf("no command replays the finding:\n%s", output)
	}
	inTickets(t, "show", replay[1]).with(cgo).expect(exitFailed, `goroutine +write +in \(\*Office\).Visit`)
	inTickets(t, "test", "--replay", replay[1]).with(cgo, "FIXED=1").expect(exitOK, `no longer fails`)
}
