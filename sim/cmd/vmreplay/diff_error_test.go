package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

func TestDiffPrintsItsFindingsBeforeAnError(t *testing.T) {
	var out strings.Builder
	a := &app{screen: &render.Screen{Out: &out, Calm: true, AnswerFirst: true}}
	a.screen.Print("1. A finding\n")
	err := a.diffError(t.Context(), errors.New("no worker starts"))
	if err == nil || !strings.Contains(out.String(), "1. A finding") {
		t.Errorf("want the error and the finding, got %v and %q", err, out.String())
	}
}
