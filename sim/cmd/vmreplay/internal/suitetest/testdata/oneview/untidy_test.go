package oneview

import (
	"os"
	"testing"
)

// TestUntidy stands for a fallback that only a search reaches. It restores nothing. With UNTIDY=waits, it does not end.
func TestUntidy(t *testing.T) {
	if os.Getenv("UNTIDY") == "" {
		t.Skip("only a search may run this test")
	}
	check(t, os.WriteFile("left", nil, 0o600), os.Remove("settings.local"))
	sh(t, `test ! -e settings.local; rm -r data; git add -A; git -c user.name=a -c user.email=a@localhost commit -qm untidy`)
	if os.Getenv("UNTIDY") == "waits" {
		sh(t, `exec sleep 600`)
	}
}
