package launch

import (
	"strings"
	"testing"
)

func TestEqualNamesOfBinaries(t *testing.T) {
	for packages, want := range map[string]bool{"x/api/v1 x/webhook/v1": true, "x/api/v2 x/webhook/v2": false, "x/api/v2 y/api": true, "x/a x/b": false} {
		if got := haveEqualNames(strings.Fields(packages)); got != want {
			t.Errorf("%s: got %v", packages, got)
		}
	}
}
