package shellword

import "testing"

func TestQuote(t *testing.T) {
	tests := []struct{ name, path, want string }{
		{"plain", "scenarios/a.yaml", "scenarios/a.yaml"},
		{"a space", "my scenarios/a.yaml", "'my scenarios/a.yaml'"},
		{"a quote", "it's.yaml", `'it'\''s.yaml'`},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := Quote(test.path); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

func TestJoinKeepsAnEmptyWord(t *testing.T) {
	const want = "-run '' -tags=a 'b c'"
	if got := Join([]string{"-run", "", "-tags=a", "b c"}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
