package run

import (
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// These patterns match the log lines in which controller-runtime reports a missing CRD. A client that cannot map a kind
// queries discovery for the whole API group, so its requests do not show which kind is missing. Only its log does.
var (
	// Structured loggers escape the quotes in the error.
	noKind   = regexp.MustCompile(`no matches for kind \\?"(\w+)\\?" in version \\?"([\w./-]+)`)
	noGroup  = regexp.MustCompile(`no matches for ([\w.-]+)/\w+, Resource=`)
	unsynced = regexp.MustCompile(`caches to sync kind source: \*(?:\w+\.)?(\w+)`)
)

// MissingKind returns the kind that a "no matches for kind" error names.
func MissingKind(line string) (schema.GroupVersionKind, bool) {
	found := noKind.FindStringSubmatch(line)
	if found == nil {
		return schema.GroupVersionKind{}, false
	}
	return schema.FromAPIVersionAndKind(found[2], found[1]), true
}

// MissingGroup returns the API group that a "no matches for" error names when the server has no kind
// in that group.
func MissingGroup(line string) (group string, ok bool) { return submatch(noGroup, line) }

// UnsyncedType returns the name of the Go type whose cache a controller timed out waiting for.
func UnsyncedType(line string) (goType string, ok bool) { return submatch(unsynced, line) }

// AwaitsCRD reports whether the line is the one that a controller logs while it waits for the CRD of
// a kind that it watches. Other missing kinds may be optional.
func AwaitsCRD(line string) bool {
	return strings.Contains(line, "should be installed before calling Start")
}

func submatch(re *regexp.Regexp, line string) (string, bool) {
	found := re.FindStringSubmatch(line)
	if found == nil {
		return "", false
	}
	return found[1], true
}
