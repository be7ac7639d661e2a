package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestASecretIsMaskedBeforeItsLineIsBrokenOrCut(t *testing.T) {
	const value = "zq-dummy zq-with zq-spaces"
	mask.LearnSecret(map[string]any{"stringData": map[string]any{"phrase": value}})
	text := fmt.Sprintf("found %s, which is %#v, and not the expected text", value, []byte(value))
	for _, changed := range []string{strings.Join(wrap(text, 20, "  "), "\n"), WithoutMiddle(text, 40), LastWords(text, 60)} {
		if got := mask.Text(changed); strings.Contains(got, "zq-") || strings.Contains(got, "0x") {
			t.Errorf("want no part of the value, got %q", got)
		}
	}
}
