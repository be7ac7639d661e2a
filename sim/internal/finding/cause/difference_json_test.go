package cause

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUnknownKindsAreStoredAsOneText(t *testing.T) {
	for stored, want := range map[string]UnknownKinds{
		`{"write":"create Pod"}`: nil,
		`{"write":"create Pod","unknown":"a Pod and the newest state of a Node"}`: {"a Pod", "the newest state of a Node"},
	} {
		var d WriteDifference
		if err := json.Unmarshal([]byte(stored), &d); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, d.Unknown); diff != "" {
			t.Errorf("%s (-want +got):\n%s", stored, diff)
		}
		if again, err := json.Marshal(d); err != nil || string(again) != stored {
			t.Errorf("expected %s, found %s and the error %v", stored, again, err)
		}
	}
}
