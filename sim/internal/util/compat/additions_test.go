package compat

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// reviewedFile lists the exported names that the next release may add, each with a reason.
const reviewedFile = "fixtures/releases/new-api.txt"

// checkAdditions requires that reviewedFile lists exactly the names that no release has.
func checkAdditions(t *testing.T, api *ModuleAPI) {
	var releases []Listing
	for _, path := range releaseFiles(t, "api.txt") {
		releases = append(releases, readListing(t, path))
	}
	reviewed, err := ReadListing(filepath.Join(checkout, reviewedFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range additionProblems(unreleased(api, releases), reviewed) {
		t.Error(problem)
	}
}

// unreleased returns the names that the latest release lacks. The folders of releases have no order, but a
// release keeps all names of the earlier ones, so the latest release lacks the fewest.
func unreleased(api *ModuleAPI, releases []Listing) []string {
	var additions [][]string
	for _, released := range releases {
		additions = append(additions, api.Additions(released))
	}
	return slices.MinFunc(additions, func(a, b []string) int { return len(a) - len(b) })
}

// additionProblems compares the unreleased names with the entries of reviewedFile.
func additionProblems(added []string, reviewed Listing) (problems []string) {
	for _, name := range added {
		if _, listed := reviewed[name]; !listed {
			problems = append(problems, fmt.Sprintf("%s: found a new exported name, which the next release would make permanent: "+
				"unexport it, or move it to sim/internal where no exported alias or signature reaches it; "+
				"if users need it, add the name, a tab and the reason to %s", name, reviewedFile))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(reviewed)) {
		if !slices.Contains(added, name) {
			problems = append(problems, fmt.Sprintf("%s: expected a new exported name, found one that is released or does not exist: "+
				"remove its line from %s", name, reviewedFile))
		} else if strings.TrimSpace(reviewed[name]) == "" {
			problems = append(problems, fmt.Sprintf("%s: expected a reason after the tab, found none: say in %s why users need the name", name, reviewedFile))
		}
	}
	return problems
}

func TestNewNamesNeedReviewedEntries(t *testing.T) {
	added := []string{"shop.Sell"}
	for name, test := range map[string]struct {
		added    []string
		reviewed Listing
		want     string // the start of the only problem
	}{
		"nothing added": {nil, nil, ""},
		"reviewed":      {added, Listing{"shop.Sell": "tills call it"}, ""},
		"not reviewed":  {added, nil, "shop.Sell: found a new exported name"},
		"no reason":     {added, Listing{"shop.Sell": " "}, "shop.Sell: expected a reason"},
		"stale entry":   {nil, Listing{"shop.Sell": "tills call it"}, "shop.Sell: expected a new exported name"},
		"field of a reviewed type": {
			[]string{"shop.Till", "shop.Till.Cash"}, Listing{"shop.Till": "users sell with it"}, "shop.Till.Cash: found a new exported name",
		},
	} {
		got := additionProblems(test.added, test.reviewed)
		if test.want == "" && got == nil {
			continue
		}
		if test.want == "" || len(got) != 1 || !strings.HasPrefix(got[0], test.want) || !strings.Contains(got[0], reviewedFile) {
			t.Errorf("%s: expected %q, found %q", name, test.want, got)
		}
	}
}

func TestAdditions(t *testing.T) {
	moved := strings.NewReplacer("Item", "Product", "receipt", "Receipt").Replace(shop)
	renamed := strings.Replace(shop, "type Item struct", "type Item = Ware\ntype Ware struct", 1)
	first := releasedShop(t)
	for name, test := range map[string]struct {
		public, internal string
		want             []string
	}{
		"types moved behind aliases": {shopAliases, moved + "func Unreachable() {}", nil},
		"type renamed with alias":    {renamed, "", []string{"shop.Ware"}},
		"names of each sort": {
			strings.Replace(shop, "Size Size", "Size Size; Colour string `json:\"colour\"`; shelf int", 1) +
				"const Max = 1\nvar Open bool\nfunc Sell() {}\nfunc (Size) Big() {}\ntype Till struct{ Cash int }\nfunc hidden() {}",
			"",
			[]string{"shop.Item.Colour", "shop.Max", "shop.Open", "shop.Sell", "shop.Size.Big", "shop.Till", "shop.Till.Cash"},
		},
		"names of internal types": {
			shopAliases + "type Till = shop.Till",
			strings.Replace(moved, "Total int", "Total, Tax int", 1) +
				"func (Product) Price() {}\ntype Till struct{ Drawer Drawer }\ntype Drawer struct{ Cash int }",
			[]string{"shop.Buy._1.Tax", "shop.Item.Price", "shop.Till", "shop.Till.Drawer", "shop.Till.Drawer._1.Cash"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := loadAPI(t, shopModule(t, test.public, test.internal))
			if diff := cmp.Diff(test.want, unreleased(api, []Listing{first})); diff != "" {
				t.Errorf("additions (-want +got):\n%s", diff)
			}
			for _, releases := range [][]Listing{{first, api.Listing()}, {api.Listing(), first}} {
				if got := unreleased(api, releases); got != nil {
					t.Errorf("expected no additions after a second release, found %q", got)
				}
			}
		})
	}
}
