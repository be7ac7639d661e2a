package checkout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
)

func TestOnlyAMainFunctionRestartsWithOtherArguments(t *testing.T) {
	const refusal = "a.yaml:7:3: args and env: expected a tree that runs a main function, found the binding b_test.go"
	args := &[]string{"--workers=1"}
	for name, c := range map[string]struct {
		restart             event.Restart
		runsMain, isRefused bool
	}{
		"arguments":       {restart: event.Restart{Process: "p", Args: args}, isRefused: true},
		"variables":       {restart: event.Restart{Process: "p", Env: &map[string]string{"A": "b"}}, isRefused: true},
		"a plain restart": {restart: event.Restart{Process: "p"}},
		"another process": {restart: event.Restart{Process: "q", Args: args}},
		"a main function": {restart: event.Restart{Process: "p", Args: args}, runsMain: true},
	} {
		s := &Subject{binding: &binding.BindingFile{Path: "b_test.go", RunsMain: c.runsMain}}
		err := s.Serves(&scenario.Scenario{
			Controllers: []scenario.Controller{{Name: "p", Type: scenario.TypeTree}},
			Timeline:    []scenario.Event{{Do: &c.restart, Pos: scenario.Pos{File: "a.yaml", Line: 7, Column: 3}}},
		})
		switch {
		case c.isRefused && !strings.HasPrefix(fmt.Sprint(err), refusal):
			t.Errorf("%s: want %q, got %v", name, refusal, err)
		case !c.isRefused && err != nil:
			t.Errorf("%s: want no error, got %v", name, err)
		}
	}
}
