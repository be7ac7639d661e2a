package main

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
)

// Every keyword that explain lists or completes has an explanation.
func TestExplainKnowsItsKeywords(t *testing.T) {
	words := command.KeywordNames(command.Topics(packs.Simulator()))
	if len(words) < 100 {
		t.Errorf("only %d words", len(words))
	}
	for _, word := range words {
		if text, err := command.ExplainKeyword(word, command.Topics(packs.Simulator())); err != nil || len(text) < 20 {
			t.Errorf("%s is listed and not explained: %v\n%s", word, err, text)
		}
	}
}

// The name of a family lists its members; an unknown keyword is an error and lists nothing.
func TestExplainOfAFamily(t *testing.T) {
	tests := []struct {
		name, word   string
		code         int
		out, without string
		err          string
	}{
		{"all", "", exitOK, "checks:\n  admittedWorks\n  always\n", "apiVersion", ""},
		{"plural", "faults", exitOK, "faults:\n  break\n  chance\n  clock\n", "settings:", ""},
		{"singular", "fault", exitOK, "faults:\n  break\n  chance\n  clock\n", "settings:", ""},
		{"of several", "check", exitOK, "built-in checks:\n  hot-loop\n", "faults:", ""},
		{"nothing like it", "zebra", exitBadInput, "", "", `explain: unknown keyword "zebra": expected one of those that vmreplay explain lists`},
		{"a slip", "backof", exitBadInput, "", "", `explain: unknown keyword "backof" (did you mean "backoff"?)`},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			code, out, err := call(t, strings.Fields("explain "+test.word)...)
			if code != test.code || !strings.Contains(out, test.out) || test.without != "" && strings.Contains(out, test.without) {
				t.Errorf("exit code %d, want %d:\n%s", code, test.code, out)
			}
			if strings.TrimSpace(err) != test.err {
				t.Errorf("error %q, want %q", err, test.err)
			}
		})
	}
}

func TestExplain(t *testing.T) {
	tests := []struct {
		word string
		has  []string
	}{
		{"stays", []string{"stays: a check\n", "defaults to the end of the run", "Example:\n  expect:\n    - name: node-stays\n"}},
		{"backoff", []string{"factor", "a search skips it"}},
		{"gracePeriod", []string{"gracePeriod: a field of delete (event)", "whole seconds"}},
		{"schedule", []string{"schedule: a part of a scenario\n", "steal", "schedule: a scenario sanity check\n"}},
		{"pod", []string{"Pod: a kind\n", `pod("namespace/name")`}},
		{"scheduler.latency", []string{"5ms by default"}},
	}
	for _, test := range tests {
		t.Run(test.word, func(t *testing.T) {
			text, err := command.ExplainKeyword(test.word, command.Topics(packs.Simulator()))
			for _, part := range test.has {
				if !strings.Contains(text, part) {
					t.Errorf("expected %q in:\n%s%v", part, text, err)
				}
			}
		})
	}
}

// The reference has an entry for every keyword.
func TestExplainAll(t *testing.T) {
	_, out, _ := call(t, "explain", "--all")
	for _, topic := range command.Topics(packs.Simulator()) {
		if !strings.Contains(out, "\n### "+topic.Name+"\n") && !strings.Contains(out, "\n- `"+topic.Name+"`: ") {
			t.Errorf("%s is not in the reference", topic.Name)
		}
	}
}
