package cli

import (
	"errors"
	"fmt"
	"os"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// Fail prints an error, one line per problem. On a terminal it also quotes the line of the file,
// with a caret under the column.
func (a *App) Fail(err error) {
	var problems scenario.Errors
	if !errors.As(err, &problems) {
		fmt.Fprintln(a.Err, report.Printable(err.Error()))
		return
	}
	for _, p := range problems {
		fmt.Fprintln(a.Err, render.OnOneLine(p.Error()))
		if terminal.Of(a.Err) == nil {
			continue
		}
		if text, err := os.ReadFile(p.Pos.File); err == nil {
			fmt.Fprint(a.Err, terminal.Caret(text, p.Pos.Line, p.Pos.Column))
		}
	}
}
