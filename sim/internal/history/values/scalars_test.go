package values

import "testing"

func TestNextVersionOfAnImage(t *testing.T) {
	for current, want := range map[string]string{
		"shop:1.2":                     "shop:1.3",
		"shop:1.2-alpine":              "shop:1.3-alpine",
		"shop:latest":                  "shop:1",
		"shop":                         "shop:1",
		"registry.example:5000/shop":   "registry.example:5000/shop:1",
		"registry.example:5000/shop:7": "registry.example:5000/shop:8",
		"shop@sha256:0123":             "",
	} {
		if got := nextVersion("image", current); got != want {
			t.Errorf("%s: got %q, want %q", current, got, want)
		}
	}
}
