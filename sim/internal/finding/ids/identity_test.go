package ids

import "testing"

func TestAStoredIDFollowsItsTest(t *testing.T) {
	race := FindingIdentity{ID: "own", Superseded: []string{"superseded"}, Former: []string{"former"}, Alias: "alias", Tests: []string{"fails"}}
	for id, want := range map[string]map[string]bool{
		"own":        {"": true, "fails": true, "passes": true},
		"superseded": {"": true, "fails": true, "passes": true},
		"former":     {"": true, "fails": true, "passes": false},
		"alias":      {"": false, "fails": true, "passes": false},
		"foreign":    {"": false, "fails": false, "passes": false},
	} {
		for test, matches := range want {
			if got := race.Matches(id, test); got != matches {
				t.Errorf("the ID %q, stored for the test %q: expected %v, found %v", id, test, matches, got)
			}
		}
	}
}
