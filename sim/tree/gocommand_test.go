package tree

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// A source tree that needs GOEXPERIMENT=jsonv2 is built with it.
func TestJSONv2Experiment(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod, "json.go": "package tiny\n\nimport _ \"encoding/json/jsontext\"\n"})
	if _, err := (&Tree{Dir: dir, Package: "."}).run("list", "-deps", "."); err != nil {
		t.Fatal(err)
	}
}
