package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

func TestDiffPrintsItsFindingsBeforeAnError(t *testing.T) {
	var out strings.Builder
	a := &cli.App{Screen: &render.Screen{Out: &out, Calm: true, AnswerFirst: true}}
	a.Screen.Print("1. A finding\n")
	err := diffError(t.Context(), a, errors.New("no worker starts"))
	if err == nil || !strings.Contains(out.String(), "1. A finding") {
		t.Errorf("want the error and the finding, got %v and %q", err, out.String())
	}
}
