package action

import (
	"strings"
	"testing"
)

func TestAnEditInsideALongListNamesTheField(t *testing.T) {
	spec := func(image, cpu string) map[string]any {
		return map[string]any{"containers": []any{map[string]any{"image": image, "limits": map[string]any{"cpu": cpu}}}}
	}
	for image, want := range map[string]string{
		strings.Repeat("x", maxValue): `changes containers[0].limits.cpu from "1" to "2"`,
		"x":                           `changes containers from [{"image":"x","limits":{"cpu":"1"}}] to [{"image":"x","limits":{"cpu":"2"}}]`,
	} {
		if got := describeEdit(changedFields(spec(image, "1"), spec(image, "2"))); got != want {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}
