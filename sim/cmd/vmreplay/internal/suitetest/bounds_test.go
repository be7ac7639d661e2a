package suitetest

import "testing"

// The README recommends this search. The budget ends it early, but only after every planned probe. One of those creates a
// Pass through a webhook that adds a random value, and then through a slow one.
func TestTheSearchOfTheREADMEGivesAVerdict(t *testing.T) {
	search := func() string {
		text, _ := vmreplayTest(t, suiteFixture, "./...", "--for=1m", "--budget=4", "--verbose").expect(exitOK,
			`^probed +\./controller: ran 4 of 4 probes$`)
		return text
	}
	if first, again := search(), search(); first != again {
		t.Errorf("two searches differ:\n%s%s", first, again)
	}
}
