package overview

import "fmt"

// AnnotationLimit is how many annotations of each level GitHub shows for one step. Further ones appear only in the log.
const AnnotationLimit = 10

// AnnotationOverflow returns a warning if GitHub cannot show all of total annotations, or else "". what names them, in the
// plural. vmreplay uses the level "warning" for nothing else, so this annotation is always shown.
func AnnotationOverflow(total, shown int, what string) string {
	if total <= shown {
		return ""
	}
	return fmt.Sprintf("::warning title=vmreplay::Only %d of %d %s are annotated, because GitHub shows %d annotations of each level. The log of this step has all of them.\n",
		shown, total, what, AnnotationLimit)
}
