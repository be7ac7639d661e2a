package main

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func TestListenLocal(t *testing.T) {
	tests := []struct {
		name, address string
		ok            bool
	}{
		{"IPv4", "127.0.0.1:0", true},
		{"by name", "localhost:0", true},
		{"all addresses", ":0", false},
		{"everywhere", "0.0.0.0:0", false},
		{"another machine", "192.0.2.1:0", false},
		{"no port", "127.0.0.1", false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			l, err := listenLocal(test.address)
			if (err == nil) != test.ok {
				t.Errorf("the error is %v", err)
			}
			if l != nil {
				l.Close()
			}
		})
	}
}

// The skeleton for each type of controller, and for none, is a scenario that passes.
func TestSkeletonsRun(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, controller := range append(scenariofiles.ControllerTypes(), "") {
		if code, _, err := call(t, "new", "scenario", "a"+controller, "--controller", controller); code != exitOK {
			t.Fatal(err)
		}
		if code, out, err := call(t, "run", "a"+controller+".yaml"); code != exitOK {
			t.Errorf("%s: exit code %d\n%s%s", controller, code, out, err)
		}
	}
}
