package callstack

import "testing"

func TestParse(t *testing.T) {
	for _, c := range []struct {
		text        string
		want        Frame
		declaration string
	}{
		{"ctl/gear.go:88 (*Gears).ensure", Frame{"ctl/gear.go", 88, "(*Gears).ensure"}, "(*Gears).ensure"},
		{"ctl/gear.go:90 (*Gears).ensure.func1.2", Frame{"ctl/gear.go", 90, "(*Gears).ensure.func1.2"}, "(*Gears).ensure"},
		{"ctl/gear.go:7 apply[...]", Frame{"ctl/gear.go", 7, "apply[...]"}, "apply[...]"},
		{"ctl/gear copy.go:7 main", Frame{"ctl/gear copy.go", 7, "main"}, "main"},
		{"ctl/gear.go:7", Frame{"ctl/gear.go", 7, ""}, ""},
	} {
		got := Parse(c.text)
		if got != c.want || got.String() != c.text {
			t.Errorf("Parse(%q) = %#v, which prints as %q; want %#v", c.text, got, got, c.want)
		}
		if got.Declaration() != c.declaration || got.InClosure() != (c.declaration != c.want.Function) {
			t.Errorf("%s: declared in %q, in a closure: %t; want %q", c.text, got.Declaration(), got.InClosure(), c.declaration)
		}
	}
}

// A saved report may hold anything where a frame belongs.
func TestParseKeepsTheFileWithoutALine(t *testing.T) {
	for text, want := range map[string]Frame{
		"":                  {},
		"gear.go main":      {File: "gear.go", Function: "main"},
		"gear.go:many main": {File: "gear.go", Function: "main"},
	} {
		if got := Parse(text); got != want {
			t.Errorf("Parse(%q) = %#v, want %#v", text, got, want)
		}
	}
}
