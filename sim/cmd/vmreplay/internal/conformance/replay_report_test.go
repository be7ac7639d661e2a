package conformance

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
)

// A mismatch is a difference in what the servers say about an object. Without a key, it is about a list or a path.
type mismatch struct {
	objectID
	difference
}

func mismatchesOf(id objectID, all []difference) (found []mismatch) {
	for _, d := range all {
		found = append(found, mismatch{id, d})
	}
	return found
}

const customResources = "custom resources"

// subject returns the resource. The same code serves all custom resources, so they are one subject.
func (m mismatch) subject() string {
	group := schema.ParseGroupResource(m.resource).Group
	if strings.HasPrefix(m.resource, "/") || builtin.Scheme.IsGroupRegistered(group) {
		return m.resource
	}
	return customResources
}

// variablePart matches the indexes and the bracketed names in the path of a difference.
var variablePart = regexp.MustCompile(`\.\d+\b|\.?\[[^]]*]`)

// kind returns what the mismatches of one cause have in common.
func (m mismatch) kind() string {
	return m.subject() + ": " + variablePart.ReplaceAllString(m.path, "[]")
}

func (m mismatch) describe(place string) string {
	onReal, simulated := aroundFirstDifference(m.real, m.simulated)
	return fmt.Sprintf("%s\n    %s %s: %s", place, m.resource, m.key, difference{m.path, onReal, simulated})
}

// A mismatchGroup holds the mismatches of one kind.
type mismatchGroup struct {
	count   int
	example string
}

// A replayReport adds up the comparisons of several logs.
type replayReport struct {
	logs, requests, events, reviews int
	// unknown is by mismatch.kind. known and leftOut count by reason.
	unknown        map[string]*mismatchGroup
	known, leftOut map[string]int
	// excused holds the kinds of the mismatches that leftOut counts.
	excused map[string]bool
}

func newReplayReport() *replayReport {
	return &replayReport{unknown: map[string]*mismatchGroup{}, known: map[string]int{}, leftOut: map[string]int{}, excused: map[string]bool{}}
}

// leaveOut counts what was not compared. The reason begins with what is counted.
func (r *replayReport) leaveOut(n int, reason string) {
	if n > 0 {
		r.leftOut[reason] += n
	}
}

func (r *replayReport) addUnknown(m mismatch, place string) {
	group := r.unknown[m.kind()]
	if group == nil {
		group = &mismatchGroup{example: m.describe(place)}
		r.unknown[m.kind()] = group
	}
	group.count++
}

// aroundFirstDifference shortens two long texts.
func aroundFirstDifference(a, b string) (string, string) {
	const before, length = 150, 600
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	from := max(0, same-before)
	excerpt := func(s string) string {
		if len(s) <= length {
			return s
		}
		return "…" + s[from:min(len(s), from+length)] + "…"
	}
	return excerpt(a), excerpt(b)
}

// failures has one text for each kind of difference that no list explains.
func (r *replayReport) failures() (all []string) {
	for _, kind := range slices.Sorted(maps.Keys(r.unknown)) {
		all = append(all, fmt.Sprintf("%s (%d times), first in %s", kind, r.unknown[kind].count, r.unknown[kind].example))
	}
	return all
}

func (r *replayReport) headline() string {
	return fmt.Sprintf("%d requests, %d watch events and %d admission reviews of %d environments compared: %d kinds of difference are new, %d known",
		r.requests, r.events, r.reviews, r.logs, len(r.unknown), len(r.known))
}

// details lists the known differences and what was not compared.
func (r *replayReport) details() (lines [][2]string) {
	for _, reason := range slices.Sorted(maps.Keys(r.known)) {
		lines = append(lines, [2]string{"  known", fmt.Sprintf("%d times: %s", r.known[reason], reason)})
	}
	for _, reason := range slices.Sorted(maps.Keys(r.leftOut)) {
		lines = append(lines, [2]string{"  not compared", fmt.Sprintf("%d %s", r.leftOut[reason], reason)})
	}
	return lines
}
