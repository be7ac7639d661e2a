package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var calendarReads = &patch.Patch{
	Name:      "calendar-reads",
	Purpose:   "tells which tests look at the time of day, and so need a control run that does not start at midnight",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("time/time.go", "Time.Clock").Prepend(`readCalendar()`),
		patch.Func("time/time.go", "Time.Date").Prepend(`readCalendar()`),
		patch.Func("time/time.go", "Time.Day").Prepend(`readCalendar()`),
		patch.Func("time/time.go", "Time.Hour").Prepend(`readCalendar()`),
		patch.Func("time/time.go", "Time.Truncate").Prepend(`
			if d >= Hour {
				readCalendar()
			}`),
	},
	Adds: added("time/vmreplay.go"),
}
