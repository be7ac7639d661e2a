package oracle

import (
	"regexp"
	"time"
)

// CronSchedule matches a cron schedule as most libraries read it. Some have seconds before the minutes,
// which are then the second group.
var CronSchedule = regexp.MustCompile(`^(?:@\w+( \S+)?|([\d*/,-]+ )?[\d*/,-]+( [\w*/,?#-]+){4})$`)

// HasSchedule reports whether a field of a manifest's spec holds a cron schedule.
func HasSchedule(manifest map[string]any) bool {
	for _, leaf := range flatten(map[string]any{"spec": manifest["spec"]}).leaves {
		if text, ok := leaf.(string); ok && CronSchedule.MatchString(text) {
			return true
		}
	}
	return false
}

// isRecord reports whether an object that the operator has just created is one of a series, such as a
// nightly report. It has a generated name, and either nobody else has changed anything for a while, or
// one of the user's objects has a schedule. How many there are depends on the time, not on the spec.
func (l *ledger) isRecord(o *object, at time.Duration) bool {
	if roleOf(o) == o.ref {
		return false
	}
	if at-l.prompted >= transient {
		return true
	}
	for _, other := range l.objects {
		if other.deleted == never && other.isSpec() && HasSchedule(other.content()) {
			return true
		}
	}
	return false
}
