package state

import (
	"regexp"
	"time"
)

// CronSchedule matches a cron schedule as most libraries read it. Some have seconds before the minutes,
// which are then the second group.
var CronSchedule = regexp.MustCompile(`^(?:@\w+( \S+)?|([\d*/,-]+ )?[\d*/,-]+( [\w*/,?#-]+){4})$`)

// HasSchedule reports whether a field of a manifest's spec holds a cron schedule.
func HasSchedule(manifest map[string]any) bool {
	for _, leaf := range Flatten(map[string]any{"spec": manifest["spec"]}).Leaves {
		if text, ok := leaf.(string); ok && CronSchedule.MatchString(text) {
			return true
		}
	}
	return false
}

// Transient is how long after a change by others the operator is taken to be still reacting to it.
const Transient = 10 * time.Second

// isRecord reports whether an object that the operator has just created is one of a series, such as a
// nightly report. It has a generated name, and either nobody else has changed anything for a while, or
// one of the user's objects has a schedule. How many there are depends on the time, not on the spec.
func (l *Ledger) isRecord(o *Object, at time.Duration) bool {
	if RoleOf(o) == o.Ref {
		return false
	}
	if at-l.prompted >= Transient {
		return true
	}
	for _, other := range l.Objects {
		if other.Deleted == Never && other.IsSpec() && HasSchedule(other.Content()) {
			return true
		}
	}
	return false
}
