package verdict

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

var (
	first  = Item{Kind: Test, Group: "./a", Name: "TestFirst"}
	second = Item{Kind: Test, Group: "./a", Name: "TestSecond"}
)

func TestExitCodes(t *testing.T) {
	for _, c := range []struct {
		name    string
		results []ItemResult
		code    int
	}{
		{"nothing is planned", nil, 3},
		{"all pass", []ItemResult{Passed, Passed}, 0},
		{"one fails", []ItemResult{Passed, Failed}, 1},
		{"one never starts", []ItemResult{Passed, NotStarted}, 3},
		{"one is unfinished", []ItemResult{Unfinished, Passed}, 3},
		{"a failure outweighs what it has kept from starting", []ItemResult{Failed, NotStarted, Unfinished}, 1},
		{"a hang outweighs a failure", []ItemResult{Failed, Unreliable}, 3},
		{"bad input outweighs all", []ItemResult{Failed, Rejected, Unreliable}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := NewRecord()
			for i, result := range c.results {
				r.Set(Item{Kind: Test, Name: fmt.Sprint(i)}, result, "")
			}
			if got := r.Code().Int(); got != c.code {
				t.Errorf("expected exit code %d, found %d", c.code, got)
			}
		})
	}
}

func TestZeroValuesHaveNoVerdict(t *testing.T) {
	var record *Record
	var result ItemResult
	for name, code := range map[string]Code{"code": {}, "record": record.Code(), "result": result.Code()} {
		if code.Int() != 3 {
			t.Errorf("the zero %s: expected exit code 3, found %d", name, code.Int())
		}
	}
}

func TestAPassHidesNoFailure(t *testing.T) {
	r := NewRecord(first)
	r.Set(first, Failed, "it times out")
	r.Set(first, Passed, "")
	if got := r.Objections(); len(got) != 1 || got[0].Explain() != "it times out" {
		t.Errorf("expected the failure to stay, found %v", got)
	}
}

func TestAnAddedPlanStillTakesItsResults(t *testing.T) {
	r := NewRecord()
	r.Add(NewRecord(first))
	if r.Passed() {
		t.Error("expected the planned item to need a result")
	}
	r.Set(first, Passed, "")
	if !r.Passed() {
		t.Errorf("expected the record to pass, found %v", r.Result())
	}
}

func TestOnlyARerunOfTheSameItemForgives(t *testing.T) {
	withDetector := first
	withDetector.Setup = "-race"
	for _, c := range []struct {
		name    string
		earlier ItemResult
		rerun   Item
		passes  bool
	}{
		{"the same test", Failed, first, true},
		{"a test that was not reached", NotStarted, first, true},
		{"another test", Failed, second, false},
		{"another build", Failed, withDetector, false},
		{"after a hang", Unreliable, first, false},
		{"after bad input", Rejected, first, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := NewRecord()
			r.Set(first, c.earlier, "")
			r.Rerun(c.rerun)
			if r.Passed() != c.passes {
				t.Errorf("expected the record to pass: %v, found the result %v", c.passes, r.Result())
			}
		})
	}
}

func TestTheCountsIncludeWhatNeverStarted(t *testing.T) {
	third := Item{Kind: Test, Name: "TestThird"}
	r := NewRecord(first, second, third, Item{Kind: Package, Name: "./a"})
	r.Set(first, Failed, "")
	r.Rerun(first)
	r.Set(second, Unfinished, "")
	want := ItemCounts{Passed: 1, Forgiven: 1, NoVerdict: 1, NotStarted: 1}
	if got := r.Count(Test); got != want {
		t.Errorf("expected %+v, found %+v", want, got)
	}
}

// randomItems returns a plan with every kind of item, in which some items differ only in their Setup.
func randomItems(random *rand.Rand) (items []Item) {
	kinds := []Kind{Test, Package, Command, Scenario, Search, Finding, Requirement}
	for i := range 1 + random.IntN(20) {
		items = append(items, Item{Kind: kinds[random.IntN(len(kinds))], Name: fmt.Sprint(random.IntN(3)), Setup: fmt.Sprint(i)})
	}
	return items
}

// passAllBut lets every item pass in a random order and by a random route, except the one with the index spared.
func passAllBut(random *rand.Rand, r *Record, items []Item, spared int) {
	for _, i := range random.Perm(len(items)) {
		if i == spared {
			continue
		}
		switch random.IntN(3) {
		case 0:
			r.Set(items[i], Passed, "")
		case 1:
			r.Set(items[i], Failed, "")
			r.Rerun(items[i])
		default:
			r.Rerun(items[i])
		}
	}
}

func TestRemovingOrFailingAnyResultNeverPasses(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		items := randomItems(random)
		whole := NewRecord(items...)
		passAllBut(random, whole, items, -1)
		if code := whole.Code().Int(); code != 0 {
			t.Fatalf("seed %d: expected exit code 0 if every item passes, found %d", seed, code)
		}
		for spared, item := range items {
			removed := NewRecord(items...)
			passAllBut(random, removed, items, spared)
			expectObjection(t, seed, removed, item)
			for _, result := range []ItemResult{Unfinished, NotStarted, Failed, Unreliable, Rejected} {
				spoiled := NewRecord(items...)
				spoiled.Set(item, result, "")
				passAllBut(random, spoiled, items, spared)
				spoiled.Add(whole)
				expectObjection(t, seed, spoiled, item)
			}
		}
	}
}

func expectObjection(t *testing.T, seed uint64, r *Record, item Item) {
	t.Helper()
	merged := NewRecord()
	merged.Add(r)
	for _, view := range []*Record{r, merged} {
		objections := view.Objections()
		if view.Code().Int() == 0 || len(objections) != 1 || objections[0].Item != item {
			t.Fatalf("seed %d: expected only %+v to object, found exit code %d and %+v", seed, item, view.Code().Int(), objections)
		}
	}
}
