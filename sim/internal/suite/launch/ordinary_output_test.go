package launch

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

func TestOnlyARerunForgivesAnOrdinaryTest(t *testing.T) {
	const (
		fails  = "--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/one (0.00s)\nFAIL\nFAIL\tm/unit\t0.1s\nok  \tm/other\t0.1s\n"
		passes = "ok  \tm/unit\t0.1s\n"
		events = `{"Action":"fail","Package":"m/unit","Test":"TestA"}` + "\n" + `{"Action":"pass","Package":"m/other"}` + "\n" + `{"Action":"fail","Package":"m/unit"}` + "\n"
	)
	command := func(args, output string) session.GoTestRecord {
		g := goargs.Parse(strings.Fields(args))
		r := newResultReader(g)
		io.Copy(r, iotest.OneByteReader(strings.NewReader(output)))
		r.results.Failed = strings.Contains(strings.ToUpper(output), "FAIL")
		return session.GoTestRecord{ID: args + output, HasEnded: true, Ordinary: 1, Settings: g.Settings(), Results: r.results}
	}
	failed := command("", fails)
	for name, c := range map[string]struct {
		first, second session.GoTestRecord
		endsFailed    bool
	}{
		"the same subtest":    {failed, command("-test.run=^TestA$/^one$", passes), false},
		"the whole package":   {failed, command("", passes), false},
		"JSON":                {command("-json", events), command("-run TestA", passes), false},
		"a part of the test":  {command("-json", events), command("-run TestA/one", passes), true},
		"another package":     {failed, command("-run TestA", "ok  \tm/other\t0.1s\n"), true},
		"another test":        {failed, command("-run TestB", passes), true},
		"another subtest":     {failed, command("-run TestA/two", passes), true},
		"other tags":          {command("-tags slow", fails), command("-run TestA", passes), true},
		"another order":       {command("-shuffle 7", fails), command("", passes), true},
		"no detector":         {command("-race", fails), command("", passes), true},
		"a filter":            {failed, command("-skip TestA", passes), true},
		"a skip":              {failed, command("-v", "--- SKIP: TestA (0.00s)\n"+passes), true},
		"a second failure":    {failed, failed, true},
		"tests after a panic": {command("", "panic: no\n"+fails), command("-run TestA", passes), true},
		"no named package":    {command("", "FAIL\n"), command("", passes), true},
	} {
		c.second.ID += " again"
		record := judge.Plain(judge.FinishedCommand{Records: &session.SessionRecords{Commands: []session.GoTestRecord{c.first, c.second}}})
		if got := !record.Passed(); got != c.endsFailed {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
