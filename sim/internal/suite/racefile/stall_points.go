package racefile

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// PrintStallPoints repeats the run, and lists the points at which a goroutine of its test can stall. It prints nothing for
// a race between requests, whose own points would get lost among those of client-go.
func (v *View) PrintStallPoints(ctx context.Context, run suite.CaseRunner, w io.Writer) error {
	if len(v.Test.Operations) > 0 && !v.race.Schedule.HasStalls() {
		return nil
	}
	c := ViewInvocation(v.suite, v.race)
	c.Plan.SurveysStalls = true
	r, err := run(ctx, c)
	if err != nil {
		return err
	}
	test := r.Test(v.Test.Name)
	if test == nil || test.Sync == nil { // the binary has crashed, which it may not do without the faults
		c.Plan.Faults = nil
		r, err = run(ctx, c)
		if err != nil {
			return err
		}
		test = r.Test(v.Test.Name)
	}
	if test == nil || test.Sync == nil {
		return ctx.Err()
	}
	return printPlaces(w, test.Sync.Places)
}

func printPlaces(w io.Writer, places []wire.SurveyedPlace) error {
	table := tabwriter.NewWriter(w, 0, 0, len("  "), ' ', 0)
	fmt.Fprintln(table, "\nFIRST POINT FOR A STALL\tLAST\tLINE")
	for _, p := range places {
		first := wire.SyncPoint{Name: p.Name, N: p.Visits[0].N}
		fmt.Fprintf(table, "%s\t#%d\t%s\n", report.Printable(first.String()), p.Visits[len(p.Visits)-1].N, report.Printable(lineOf(&p.SyncPlace).String()))
	}
	return table.Flush()
}
