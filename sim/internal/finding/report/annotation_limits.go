package report

import "fmt"

// AnnotationLimit is how many annotations of each level GitHub shows for one step. Further ones appear only in the log.
const AnnotationLimit = 10

// WarningLimit is how many annotations of the level "warning" a step may have beside those of AnnotationOverflow. It leaves
// room for three of those: for failures, for remarks on the baseline, and for changes that never ran.
const WarningLimit = AnnotationLimit - 3

// AnnotationOverflow returns a warning if GitHub cannot show all of total annotations, or else "". what names them, in the
// plural. Other warnings keep to WarningLimit, so this annotation is always shown.
func AnnotationOverflow(total, shown int, what string) string {
	if total <= shown {
		return ""
	}
	return fmt.Sprintf("::warning title=vmreplay::Only %d of %d %s are annotated, because GitHub shows %d annotations of each level. The log of this step has all of them.\n",
		shown, total, what, AnnotationLimit)
}
