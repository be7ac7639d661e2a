package faults

import (
	"io/fs"
	"testing"
	"testing/fstest"
)

// A saved finding refers to a fixture by name only if that name loads the same content wherever the
// file is saved.
func TestFixturesThatAreTheSameEverywhere(t *testing.T) {
	files := func(changed string) fs.FS {
		all := fstest.MapFS{"nodes.yaml": {Data: []byte("objects: []\n")}, "pods.yaml": {Data: []byte("include: [nodes]\n")}}
		if file := all[changed+".yaml"]; file != nil {
			file.Data = append(file.Data, "# changed\n"...)
		}
		return all
	}
	for _, c := range []struct {
		name    string
		in      fs.FS
		fixture string
		want    bool
	}{
		{"copies", files(""), "pods", true},
		{"changed", files("pods"), "pods", false},
		{"what it includes is changed", files("nodes"), "pods", false},
		{"not there", files(""), "services", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := sameEverywhere([]string{c.fixture}, c.in, files("")); got != c.want {
				t.Errorf("the same everywhere is %v, want %v", got, c.want)
			}
		})
	}
}
