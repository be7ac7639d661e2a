package stocktest

import (
	"slices"
	"strings"
)

// computes takes at least 40 ms on any machine.
const computes = `compute := func() {
	var sum [sha256.Size]byte
	for range 1_500_000 { sum = sha256.Sum256(sum[:]) }
}
`

// timedWorkTemplates depend on the time that computing takes. Such a test may get no verdict, but never the wrong one.
var timedWorkTemplates = []machineTemplate{
	{"TimedWorkHasABudget", []string{"crypto/sha256", "time"}, computes + `
		budget := time.Minute
		if isBroken { budget = 5 * time.Millisecond }
		start := time.Now()
		compute()
		if time.Now().After(start.Add(budget)) { t.Fatal("too slow") }`,
	},
	{"TimedWorkHasADuration", []string{"crypto/sha256", "time"}, computes + `
		start := time.Now()
		compute()
		if isLong := time.Since(start) > time.Millisecond; isLong == isBroken { t.Fatal("long:", isLong) }`,
	},
	{"TimedWorkIsAProgram", []string{"os/exec", "time"}, `
		budget := time.Minute
		if isBroken { budget = 5 * time.Millisecond }
		start := time.Now()
		if err := exec.Command("sleep", "0.15").Run(); err != nil { t.Fatal(err) }
		if time.Since(start) > budget { t.Fatal("too slow") }`,
	},
	{"TimedWorkIsAQuickProgram", []string{"os/exec", "time"}, `
		start := time.Now()
		if err := exec.Command("sleep", "0.03").Run(); err != nil { t.Fatal(err) }
		if isLong := time.Since(start) > 20*time.Millisecond; isLong == isBroken { t.Fatal("long:", isLong) }`,
	},
	{"TimedWorkHasADeadline", []string{"context", "crypto/sha256", "time"}, computes + `
		budget := time.Minute
		if isBroken { budget = 5 * time.Millisecond }
		ctx, cancel := context.WithTimeout(t.Context(), budget)
		defer cancel()
		compute()
		select {
		case <-ctx.Done(): t.Fatal("too slow")
		default:
		}`,
	},
}

// doubtedTemplates holds all templates whose tests may get no verdict.
var doubtedTemplates = slices.Concat(timedWorkTemplates, connectionTemplates)

func isDoubted(test string) bool {
	return slices.ContainsFunc(doubtedTemplates, func(m machineTemplate) bool { return strings.HasPrefix(test, "Test"+m.name) })
}

// expectNoVerdicts runs some tests again by themselves, because the report has the result of each test and not its verdict.
func (c *comparison) expectNoVerdicts(p *testPackage, tests []string) {
	if len(tests) == 0 {
		return
	}
	c.mode.flags = commandLine{after: []string{"-run=^(" + strings.Join(tests, "|") + ")$"}}
	o := c.run(p)
	if o.code != exitInconclusive || !strings.Contains(o.transcript, " 0 passed, 0 failed") {
		c.t.Errorf("expected no verdict on %q, whose results differ from those of stock go test, found\n%s", tests, o.transcript)
	}
}
