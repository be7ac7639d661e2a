package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var jsonCache = &patch.Patch{
	Name:      "json-cache",
	Purpose:   "copies a decoded JSON document instead of decoding it again",
	Necessity: patch.SavesTime,
	Edits: []patch.SourceEdit{
		// Which of the two files is compiled depends on the version of Go, and on GOEXPERIMENT.
		patch.Func("encoding/json/decode.go", "Unmarshal").Rename("unmarshalUncached"),
		patch.Func("encoding/json/v2_decode.go", "Unmarshal").Rename("unmarshalUncached"),
	},
	Adds: added("encoding/json/vmreplay.go"),
}
