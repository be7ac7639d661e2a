package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// reportUses tells the user what the controllers of the command have used of the machine. It also does so
// after an error, whose cause may be a variable that the operator did not get.
func (a *App) reportUses() {
	uses := a.Uses.Close()
	show := func(label string, texts []string) {
		for _, text := range texts {
			fmt.Fprint(a.Err, report.Fit(report.Printable(render.Section{Label: label, Text: text}.String()), a.Layout().Width))
		}
	}
	if !a.Quiet {
		show("isolation", uses.Notes())
	}
	show("warning", uses.Warnings())
}

// AddConsentFlags adds --allow-programs to each command that runs a suite or an operator.
func AddConsentFlags(parent *cobra.Command) {
	const usage = "where the system cannot isolate started programs, such as git or helm, run them on the host; they and your code can then change your files"
	for _, c := range parent.Commands() {
		AddConsentFlags(c)
		f := c.Flags()
		runsCode := c.Name() == "test" || f.Lookup("trees") != nil || f.Lookup("main") != nil
		if runsCode && f.Lookup(isolation.ConsentFlag) == nil {
			ConsentFlag(f, usage)
		}
	}
}

// ConsentFlag adds --allow-programs.
func ConsentFlag(f *pflag.FlagSet, usage string) {
	f.VarPF(consentValue{}, isolation.ConsentFlag, "", usage).NoOptDefVal = "true"
}

// A consentValue keeps --allow-programs in the environment, from which workers and the hosts of suites inherit it.
type consentValue struct{}

func (consentValue) Type() string   { return "bool" }
func (consentValue) String() string { return strconv.FormatBool(isolation.HasConsent()) }

func (consentValue) Set(text string) error {
	isGiven, err := strconv.ParseBool(text)
	switch {
	case err != nil:
		return errors.New("expected true or false")
	case isGiven:
		return os.Setenv(isolation.EnvConsent, "1")
	}
	return os.Unsetenv(isolation.EnvConsent)
}

// keepConsent returns a function that undoes --allow-programs, so that the flag applies to one invocation.
func keepConsent() (restore func()) {
	before := consentValue{}.String()
	return func() { _ = consentValue{}.Set(before) } // the text is valid
}

// cancelAtRefusal stops a command whose operator needs a program that the system cannot isolate. A worker process may be
// the one that finds out, so the function polls. It returns when ctx ends.
func (a *App) cancelAtRefusal(ctx context.Context, cancel func()) {
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for a.Uses.Refusal() == "" {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
	cancel()
}

// endWithoutVerdict replaces the results of a command, because they may come from a refused program and not from the code.
func (a *App) endWithoutVerdict(refusal string) {
	a.Record = verdict.Record{}
	a.Published = nil // reportFailure writes the report files again
	a.Record.Set(WholeCommand, verdict.Unfinished, refusal)
	fmt.Fprint(a.Err, report.Fit(report.Printable(render.Section{Label: "no verdict", Text: refusal}.String()), a.Layout().Width))
}
