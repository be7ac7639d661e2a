package report

import (
	"io"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestACutLeavesNoStartOfASecret(t *testing.T) {
	secret := strings.Repeat("Zq7x", 3) + strings.ToUpper("kw93mfpe02ndla")
	t.Chdir(t.TempDir())
	mask.Begin([]string{"--token=" + secret}, "", io.Discard)
	defer mask.Begin(nil, "", io.Discard)
	text := strings.Repeat("sent "+secret+" ", 10)
	for limit := 40; limit < 80; limit++ {
		if got := mask.Text(truncate(text, limit)); strings.Contains(got, secret[:8]) {
			t.Errorf("expected no part of the secret within %d bytes, found %q", limit, got)
		}
	}
}
