package suitetest

import "testing"

// The README recommends this search. Here a budget ends it instead of the time, so that the load of the machine does not
// matter, but only after every planned probe. One of those creates a Pass through a webhook that adds a random value, and
// then through a slow one.
func TestTheSearchOfTheREADMEGivesAVerdict(t *testing.T) {
	search := func() string {
		text, _ := vmreplayTest(t, suiteFixture, "./...", "--for=10m", "--budget=4", "--probes", "--verbose").expect(exitOK,
			`^probed +\./controller: ran 4 of 4 probes\b`)
		return text
	}
	if first, again := search(), search(); first != again {
		t.Errorf("two searches differ:\n%s%s", first, again)
	}
}
