package record

import "testing"

func TestNormalizeBody(t *testing.T) {
	for body, want := range map[string]string{
		`{"b": 9007199254740993, "a": 1.0}`: `{"a":1.0,"b":9007199254740993}`,
		`{} {}`:                             "",
		`not found`:                         "",
	} {
		for range 2 {
			got, err := normalizeBody([]byte(body))
			if string(got) != want || (err != nil) != (want == "") {
				t.Errorf("%s: expected %q, found %q and error %v", body, want, got, err)
			}
			clear(got) // must not change the cached text
		}
	}
}
