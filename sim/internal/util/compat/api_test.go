package compat

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// proseConstants hold text for people, which may be reworded.
var proseConstants = []string{"sim.AddSystems", "sim/story.Part"}

func TestReleasedAPI(t *testing.T) {
	dependOnSources(t)
	api := loadAPI(t, checkout)
	eachRelease(t, "api.txt", func(t *testing.T, path string) {
		for _, b := range api.Breaks(readListing(t, path)) {
			if !slices.Contains(proseConstants, b.Name) || !strings.HasPrefix(b.Current, "const untyped string") {
				t.Error(b)
			}
		}
		if t.Failed() {
			t.Log("keep a released name as an alias or a forwarding function in deprecated.go; see docs/contributing/compatibility.md")
		}
	})
	t.Run("additions", func(t *testing.T) { checkAdditions(t, api) })
}

func loadAPI(t *testing.T, dir string) *ModuleAPI {
	t.Helper()
	api, err := LoadAPI(dir)
	if err != nil {
		t.Fatal(err)
	}
	return api
}

const shop = `package shop

const Limit = 3

type base struct{ ID int }

type Item struct {
	base
	Name string ` + "`json:\"name\"`" + `
	Size Size
}

type Size int

func (i Item) Weight() int { return 0 }
func (i *Item) Rename(name string) {}

type Store interface{ Put(Item) }

type Box[T any] struct{ Value T }

type receipt struct{ Total int }

func Buy(item *Item) receipt { return receipt{} }
func Pack(Box[Item]) {}
`

// shopModule returns a module with one importable package, and optionally an internal one.
func shopModule(t *testing.T, public, internal string) string {
	files := map[string]string{"go.mod": "module shop.example\n\ngo 1.25\n", "shop/shop.go": public}
	if internal != "" {
		files["internal/shop/shop.go"] = internal
	}
	return testfiles.New(t, files)
}

// releasedShop returns the listing of shop after a round trip through its file format.
func releasedShop(t *testing.T) Listing {
	dir := shopModule(t, shop, "")
	testfiles.Write(t, filepath.Join(dir, "api.txt"), loadAPI(t, dir).Listing().String())
	return readListing(t, filepath.Join(dir, "api.txt"))
}

func TestAPIChanges(t *testing.T) {
	released := releasedShop(t)
	for name, test := range map[string]struct {
		edits []string // pairs of old and new text
		want  []string
	}{
		"function removed":          {[]string{"func Pack", "func pack"}, []string{"shop.Pack"}},
		"parameter changed":         {[]string{"item *Item", "item Item"}, []string{"shop.Buy"}},
		"parameter added":           {[]string{"name string", "name string, more ...int"}, []string{"shop.Item.Rename"}},
		"method removed":            {[]string{"Weight", "weight"}, []string{"shop.Item.Weight"}},
		"receiver became a pointer": {[]string{"(i Item)", "(i *Item)"}, []string{"shop.Item.Weight"}},
		"field removed":             {[]string{"Size Size", ""}, []string{"shop.Item.Size"}},
		"field changed":             {[]string{"Size Size", "Size int"}, []string{"shop.Item.Size"}},
		"field became promoted":     {[]string{"Size Size", "", "ID int", "ID int; Size Size"}, []string{"shop.Item.Size"}},
		"promoted field removed":    {[]string{"ID int", ""}, []string{"shop.Item.ID"}},
		"JSON name changed":         {[]string{`"name"`, `"title"`}, []string{"shop.Item.Name json"}},
		"no longer comparable":      {[]string{"Size Size", "Size Size; tags []string"}, []string{"shop.Item =="}},
		"underlying type changed":   {[]string{"Size int", "Size string"}, []string{"shop.Size"}},
		"constant removed":          {[]string{"Limit", "limit"}, []string{"shop.Limit"}},
		"constant changed":          {[]string{"= 3", "= 4"}, []string{"shop.Limit"}},
		"interface method added":    {[]string{"Put(Item)", "Put(Item); Len() int"}, []string{"shop.Store"}},
		"interface sealed":          {[]string{"Put(Item)", "Put(Item); seal()"}, []string{"shop.Store"}},
		"constraint narrowed":       {[]string{"T any", "T comparable"}, []string{"shop.Box"}},
		"field of a result removed": {[]string{"Total", "total"}, []string{"shop.Buy._1.Total"}},

		"names added":               {[]string{"Size Size", "Size Size; Colour string", "func Pack", "func Sell() {}\nfunc Pack"}, nil},
		"unexported names changed":  {[]string{"receipt", "bill", "base", "common", "item *", "it *", "T any", "V any", "Value T", "Value V"}, nil},
		"result type exported":      {[]string{"receipt", "Receipt"}, nil},
		"receiver became a value":   {[]string{"(i *Item)", "(i Item)"}, nil},
		"function became variable":  {[]string{"func Pack", "var Pack = func"}, nil},
		"type renamed with alias":   {[]string{"type Size int", "type Length int\ntype Size = Length"}, nil},
		"promoted field made plain": {[]string{"ID int", "", "Size Size", "Size Size; ID int"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			edited := strings.NewReplacer(test.edits...).Replace(shop)
			if edited == shop {
				t.Fatal("the edit changed nothing")
			}
			if diff := cmp.Diff(test.want, names(loadAPI(t, shopModule(t, edited, "")).Breaks(released))); diff != "" {
				t.Errorf("breaks (-want +got):\n%s", diff)
			}
		})
	}
}

const shopAliases = `package shop

import "shop.example/internal/shop"

const Limit = shop.Limit

type (
	Item       = shop.Product
	Size       = shop.Size
	Store      = shop.Store
	Box[T any] = shop.Box[T]
)

func Buy(item *Item) shop.Receipt { return shop.Buy(item) }
func Pack(b Box[Item])            { shop.Pack(b) }
`

// A type may move to another package if an alias remains. Its fields and methods are still checked,
// also against a release that was recorded after the move.
func TestTypesMovedBehindAliases(t *testing.T) {
	moved := strings.NewReplacer("Item", "Product", "receipt", "Receipt").Replace(shop)
	api := loadAPI(t, shopModule(t, shopAliases, moved))
	broken := loadAPI(t, shopModule(t, shopAliases, strings.Replace(moved, "Weight", "Mass", 1)))
	for name, released := range map[string]Listing{"before the move": releasedShop(t), "after the move": api.Listing()} {
		if got := api.Breaks(released); got != nil {
			t.Errorf("released %s: expected no breaks, found %v", name, got)
		}
		if diff := cmp.Diff([]string{"shop.Item.Weight"}, names(broken.Breaks(released))); diff != "" {
			t.Errorf("released %s: breaks (-want +got):\n%s", name, diff)
		}
	}
}

func TestMalformedListing(t *testing.T) {
	for text, want := range map[string]string{
		"# comment\na b\n": "api.txt:2: expected a name, a tab and a description",
		"a\tb\na\tc\n":     "api.txt:2: expected each name once",
	} {
		dir := testfiles.New(t, map[string]string{"api.txt": text})
		if _, err := ReadListing(filepath.Join(dir, "api.txt")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: expected %q, found %v", text, want, err)
		}
	}
}
