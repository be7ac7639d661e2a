package fakes

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const header = "//go:build vmreplay\n\npackage db\n\n"

const code = `package db

type Client struct{}

type List[T any] struct{}

func (c *Client) Ping() error { return nil }

func (l *List[T]) Len() int { return 0 }

func First[T any](all []T) T { return all[0] }

func (c *Client) Query[T any]() {}

func fast(x int) int

func init() {}
`

func apply(text string) (*Overlay, error) {
	file, err := Parse("db/vmreplay_fakes.go", []byte(text))
	if err != nil {
		return nil, err
	}
	return file.Apply(map[string][]byte{"db.go": []byte(code), "other.go": []byte("package db\n")}, "m/lockstep")
}

func TestMistakesAreNamedWithTheirLine(t *testing.T) {
	const ping = "//vmreplay:replace Ping\nfunc (c *Client) fakePing() error { return nil }\n"
	for text, want := range map[string]string{
		"package db\n":                     ":1: expected the line //go:build vmreplay",
		"//go:build linux\n\npackage db\n": ":1: expected the line //go:build vmreplay",
		header + "func {":                  ":5:6: expected",
		header + "//vmreplay:replace Pong\nfunc (c *Client) f() {}":   ":6: expected a function Client.Pong in package db, found none: did you mean Client.Ping?",
		header + "//vmreplay:replace Ping\nfunc f() {}":               ":6: expected a function Ping in package db, found none: rename or delete the fake",
		header + "//vmreplay:replace First\nfunc f() {}":              ":6: First cannot be replaced, because it is generic",
		header + "//vmreplay:replace Len\nfunc (l *List[T]) f() {}":   ":6: List.Len cannot be replaced, because it is generic",
		header + "//vmreplay:replace Query\nfunc (c *Client) f() {}":  ":6: Client.Query cannot be replaced, because it is generic",
		header + "//vmreplay:replace fast\nfunc f() {}":               ":6: fast cannot be replaced, because it is not written in Go",
		header + "//vmreplay:replace init\nfunc f() {}":               ":6: init cannot be replaced, because it starts the program",
		header + "//vmreplay:replace Client.Ping\nfunc f() {}":        ":5: expected one name after //vmreplay:replace",
		header + "//vmreplay:replace Ping\nfunc (c *Client) Ping(){}": ":6: expected a fake with a name of its own, such as fakePing",
		header + "//vmreplay:replace Ping\n\nfunc f() {}":             ":5: expected //vmreplay:replace NAME directly above a function",
		header + "//vmreplay:pod\nvar pods []any":                     ":5: expected //vmreplay:replace NAME directly above a function, or //vmreplay:pods",
		header + ping + ping: ":8: expected one fake of Client.Ping, found another at db/vmreplay_fakes.go:6",
	} {
		if _, err := apply(text); err == nil || !strings.Contains(err.Error(), "db/vmreplay_fakes.go"+want) {
			t.Errorf("for\n%s\nwant an error with %q, got %v", text, want, err)
		}
	}
}

// A newer Go may compile the file, and the operator must not run without its fakes then.
func TestAFileThatDoesNotParseDisablesNoFake(t *testing.T) {
	file, err := Parse("db/vmreplay_fakes.go", []byte(header+"//vmreplay:replace Ping\nfunc (c *Client) fakePing() error { return nil }\n"))
	if err != nil {
		t.Fatal(err)
	}
	const unknownSyntax = "var v = f(a b)\n"
	overlay, err := file.Apply(map[string][]byte{"a.go": []byte("package db\n" + unknownSyntax), "db.go": []byte(code)}, "m/lockstep")
	if err != nil || overlay.Changed["db.go"] == nil {
		t.Errorf("expected Ping to be replaced in the file that parses, found the error %v", err)
	}
	_, err = file.Apply(map[string][]byte{"db.go": []byte(code + unknownSyntax)}, "m/lockstep")
	if err == nil || !strings.Contains(err.Error(), "found none in the files that vmreplay can parse: db.go:") {
		t.Errorf("expected an error that names db.go, found %v", err)
	}
}

func TestApplyMovesNoLine(t *testing.T) {
	text := header + "var up bool\n\n//vmreplay:replace Ping\nfunc (c *Client) fakePing() error { return nil }\n"
	overlay, err := apply(text)
	if err != nil || len(overlay.Changed) != 1 || len(overlay.Suspects) > 0 {
		t.Fatalf("want one changed file and no suspect, got %+v, %v", overlay, err)
	}
	const imported = `package db; import vmreplay_fakes "m/lockstep"`
	for got, want := range map[string]string{
		string(overlay.Changed["db.go"]): strings.NewReplacer("package db", imported, ") Ping(", ") _   (").Replace(code),
		string(overlay.Fakes):            strings.NewReplacer("package db", imported, "//go:build vmreplay", "                   ").Replace(text),
	} {
		if !strings.HasPrefix(got, want) {
			t.Errorf("want a file that begins with\n%s\ngot\n%s", want, got)
		}
	}
}

func TestAnotherRevisionGetsTheFakesThatFit(t *testing.T) {
	const ping = header + "//vmreplay:replace Ping\nfunc (c *Client) fakePing() error { return nil }\n"
	head, base := map[string]string{"broken/vmreplay_fakes.go": "package db\n"}, map[string]string{"own/vmreplay_fakes.go": header}
	for _, dir := range []string{"same", "changed", "own", "new"} {
		head[dir+"/vmreplay_fakes.go"] = ping
	}
	base["same/db.go"], base["own/db.go"], base["changed/db.go"] = code, code, strings.Replace(code, "Ping()", "Ping(int)", 1)
	root := testfiles.New(t, base)
	var rejected, replaced []string
	for _, file := range Find(testfiles.New(t, head)) {
		if err := file.CopyTo(root); err != nil {
			rejected = append(rejected, err.Error())
		}
	}
	for _, file := range Find(root) {
		for _, r := range file.Replacements {
			replaced = append(replaced, r.At)
		}
	}
	if len(rejected) != 1 || !strings.HasPrefix(rejected[0], "changed/vmreplay_fakes.go:6: expected the signature") || !slices.Equal(replaced, []string{"same/vmreplay_fakes.go:6"}) {
		t.Errorf("want only the fake in same copied, and that in changed rejected, got %q and %q", replaced, rejected)
	}
}
