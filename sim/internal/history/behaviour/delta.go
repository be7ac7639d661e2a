package behaviour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// An Aspect is a part of an operator's behaviour. The values appear in JSON.
type Aspect string

// The aspects.
const (
	Crashes Aspect = "crashes"
	// Admission is what schemas and webhooks do with the user's writes: refuse them, or set and drop fields.
	Admission   Aspect = "admission"
	Objects     Aspect = "objects"
	Outcomes    Aspect = "outcomes"
	Calls       Aspect = "calls"
	Requeues    Aspect = "requeues"
	Events      Aspect = "events"
	Time        Aspect = "time"
	APIRequests Aspect = "requests"
)

// aspects lists the most telling aspect first.
var aspects = []Aspect{Crashes, Admission, Objects, Outcomes, Calls, Requeues, Events, Time, APIRequests}

// A RevisionDifference is one way in which the runs of two revisions differ. Expected is the value of the base.
type RevisionDifference struct {
	Aspect Aspect
	oracle.Difference
	// Subject names what differs, if that is no object.
	Subject string
	// Key is the same in every case that shows the difference, whatever the names of the user's objects.
	Key string
	// At is the time of the working tree's run by which the difference shows.
	At time.Duration
	// Fragile reports that chance or timing may explain the difference, so that it needs all attempts.
	Fragile bool
	// Incidental reports that a refactoring may cause the difference, as it may add a read. It only accompanies others.
	Incidental bool

	// id is the same in every attempt of one case.
	id string
	// texts are the values of both sides as the attempts compare them, unless the values are amounts.
	texts   [2]string
	amounts *amounts
	// pin may be nil. isExact reports that the value of the working tree is neither random nor secret.
	pin     pin
	isExact bool
	// check names the scenario's or built-in check that only the base fails.
	check string
}

// HasValuesOf reports whether two differences with the same key also have the same values.
func (d *RevisionDifference) HasValuesOf(other *RevisionDifference) bool {
	return d.texts == other.texts
}

// IsEffort reports whether the difference is in requests or time, which follow from almost any other difference.
func (d *RevisionDifference) IsEffort() bool {
	return d.amounts != nil && (d.Aspect == Time || d.Aspect == APIRequests)
}

// A Delta is what differs between the runs of one case on two revisions, the most telling difference first.
type Delta []*RevisionDifference

// Where returns the differences that satisfy keep.
func (d Delta) Where(keep func(*RevisionDifference) bool) Delta {
	return slices.DeleteFunc(slices.Clone(d), func(one *RevisionDifference) bool { return !keep(one) })
}

// Find returns the first difference with a key, or nil.
func (d Delta) Find(key string) *RevisionDifference {
	if i := slices.IndexFunc(d, func(one *RevisionDifference) bool { return one.Key == key }); i >= 0 {
		return d[i]
	}
	return nil
}

// Lines shows maxObjects differences in objects and maxOthers of each other aspect, in lines of maxWidth characters.
const (
	maxObjects = 6
	maxOthers  = 2
	maxWidth   = 200
)

// Lines renders the most telling differences as a diff, and counts the others.
func (d Delta) Lines() (lines []string) {
	shown := 0
	for _, aspect := range aspects {
		limit := maxOthers
		if aspect == Objects {
			limit = maxObjects
		}
		own := d.Where(func(one *RevisionDifference) bool { return one.Aspect == aspect })
		var objects []oracle.Difference
		for _, one := range own[:min(len(own), limit)] {
			if shown++; one.Subject == "" {
				objects = append(objects, one.Difference)
			} else {
				lines = append(lines, one.lines()...)
			}
		}
		lines = append(lines, YAML(objects)...)
	}
	if more := len(d) - shown; more > 0 {
		lines = append(lines, fmt.Sprintf("  # and %d more, which --format json lists", more))
	}
	return lines
}

func (d *RevisionDifference) lines() []string {
	before, _ := d.Expected.(string)
	after, _ := d.Found.(string)
	lines := []string{"  " + excerpt(d.Subject, "") + ":"}
	if before != "" {
		lines = append(lines, "-   "+excerpt(before, after))
	}
	if after != "" {
		lines = append(lines, "+   "+excerpt(after, before))
	}
	return lines
}

// excerpt returns a text on one line. Of a long text it returns the part in which the text starts to differ from other.
func excerpt(text, other string) string {
	printable := func(text string) []rune {
		return []rune(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " "))
	}
	own, beside, same := printable(text), printable(other), 0
	for same < min(len(own), len(beside)) && own[same] == beside[same] {
		same++
	}
	if max(len(own), len(beside)) > maxWidth && same > maxWidth/2 {
		own = append([]rune("..."), own[same-maxWidth/4:]...)
	}
	if len(own) > maxWidth {
		return string(own[:maxWidth]) + "..."
	}
	return string(own)
}

// Entries returns the differences of all aspects, as JSON has them.
func (d Delta) Entries(input string) []ShownDifference {
	all := []ShownDifference{}
	for _, one := range d {
		shown := one.WithoutSecretData()
		all = append(all, ShownDifference{input, one.Aspect, cmp.Or(one.Subject, one.Object.String()), one.Field, one.Change, shown.Expected, shown.Found})
	}
	return all
}
