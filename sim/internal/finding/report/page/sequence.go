package page

import (
	"math"
	"path"
	"slices"
	"strconv"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// A sequence is the sequence diagram of a finding. The page draws it as a list, so that its labels wrap and a
// screen reader can read it.
type sequence struct {
	Lanes    []string
	Messages []message
	// Total is the number of steps of the whole run.
	Total int
	// Check is the check that fails, and At the time at which it does.
	Check, At string
	// Before is the number of messages that precede the failure.
	Before int
	// IsTest reports that a test takes the places of the user and of the check.
	IsTest bool
}

// A message is one arrow of a sequence diagram, or a mark on one lane if both of its ends are the same.
type message struct {
	Step int
	At   string
	// Sort is one of the keys of the legend.
	Sort string
	// From and To are the names of lanes, and Left and Right their positions in ascending order.
	From, To    string
	Left, Right int
	Leftward    bool
	// IsOutermost reports a mark on the last of several lanes, whose label stands on its left.
	IsOutermost bool
	// Actor is the process, if the lane stands for several.
	Actor, Text, Outcome string
	Failed               bool
	// Fields says what a write changes, and Code where the operator makes the request.
	Fields, Code string
	Fault, Race  string
	// Remark is about the operator's reaction, or about further steps of the same kind.
	Remark string
}

// The sorts of message.
const (
	sortRequest = "request"
	sortEvent   = "event"
	sortAction  = "action"
	sortOther   = "other"
)

// A legendKey explains one style of a sequence diagram.
type legendKey struct{ Class, Text string }

// The names of the lanes that are not an operator's.
const (
	laneServer   = "API server"
	laneUser     = "user"
	laneTest     = "test"
	laneCluster  = "cluster"
	laneExternal = "external"
	// laneGoroutine is the process of a suite's stalls and data races.
	laneGoroutine = "goroutine"
)

// maxOperatorLanes bounds the lanes of operators. Further ones share the last of them.
const maxOperatorLanes = 2

// newSequence draws the selected steps.
func newSequence(s *selection) *sequence {
	d := &sequence{Total: len(s.Steps), Check: s.failure.Check, At: formatMicros(s.at), IsTest: s.Tester != ""}
	steps := s.steps()
	var operators []string
	for _, name := range s.operators {
		if slices.ContainsFunc(steps, func(i int) bool { return s.Steps[i].Process == name }) {
			operators = append(operators, name)
		}
	}
	if len(operators) == 0 {
		operators = s.operators[:min(len(s.operators), 1)]
	}
	lanes := slices.Clone(operators)
	if len(lanes) > maxOperatorLanes {
		lanes = append(lanes[:maxOperatorLanes-1], "other controllers")
	}
	latest := -1 // the operator's last message before the failure
	for _, i := range steps {
		step, own := &s.Steps[i], laneCluster
		if n := slices.Index(operators, step.Process); n >= 0 {
			own = lanes[min(n, len(lanes)-1)]
		} else if step.Process == engine.User {
			own = laneUser
		} else if d.IsTest && step.Process == s.Tester {
			own = laneTest
		}
		m := newMessage(s, i, own)
		if s.byOperator(step) && i < s.end {
			latest = len(d.Messages)
		}
		if d.Messages = append(d.Messages, m); i < s.end {
			d.Before++
		}
	}
	if latest >= 0 && !d.IsTest {
		m := &d.Messages[latest]
		needsReaction := m.Sort == sortEvent || m.Failed
		if m.Remark == "" && needsReaction && s.silentAfter(m.Step) {
			m.Remark = "no request of the operator follows"
		}
	}
	d.place(lanes)
	return d
}

// place orders the lanes, with the operators first, and positions the messages on them.
func (d *sequence) place(operators []string) {
	d.Lanes = slices.Concat(operators, []string{laneServer})
	for _, name := range []string{laneUser, laneTest, laneCluster, laneExternal} {
		if slices.ContainsFunc(d.Messages, func(m message) bool { return m.From == name || m.To == name }) {
			d.Lanes = append(d.Lanes, name)
		}
	}
	for i := range d.Messages {
		m := &d.Messages[i]
		from, to := slices.Index(d.Lanes, m.From), slices.Index(d.Lanes, m.To)
		m.Left, m.Right, m.Leftward = min(from, to), max(from, to), to < from
		m.IsOutermost = m.Left > 0 && m.Left == len(d.Lanes)-1
	}
}

// Legend returns the keys of the styles that the diagram uses.
func (d *sequence) Legend() []legendKey {
	request, action := "request of the operator", "action of the user or the scenario"
	if d.IsTest {
		request, action = "request of a controller", "request of the test"
	}
	if d.IsTest && slices.Contains(d.Lanes, laneGoroutine) {
		request = "step of a goroutine"
	}
	return slices.DeleteFunc([]legendKey{
		{sortRequest, request}, {sortEvent, "watch event"}, {sortAction, action},
		{sortOther, "cluster component"}, {"faulty", "injected fault"},
	}, func(k legendKey) bool {
		return !slices.ContainsFunc(d.Messages, func(m message) bool { return m.Class() == k.Class })
	})
}

// Class returns the style of the message's arrow.
func (m message) Class() string {
	if m.Fault != "" {
		return "faulty"
	}
	return m.Sort
}

// newMessage describes a step of the process whose lane is own.
func newMessage(s *selection, i int, own string) message {
	step := &s.Steps[i]
	m := message{Step: i, At: formatMicros(step.At), Sort: sortOther, From: own, To: laneServer, Fault: step.Fault, Race: step.Race, Failed: step.Failed}
	if own != step.Process {
		m.Actor = step.Process
	} else if s.Tester != "" && step.Verb != engine.VerbDeliver {
		m.Actor = s.Lanes[step.Lane].Name
	}
	if s.byOperator(step) {
		m.Sort = sortRequest
	} else if own == laneUser || own == laneTest {
		m.Sort = sortAction
	}
	object := words(step.Kind, step.Object)
	if c := step.Changes; len(c) > 0 && c[0].Kind == step.Kind && step.Verb == "create" { // the server may have generated the name
		object = words(c[0].Kind, c[0].Key)
	}
	m.Text = words(step.Verb, object, parenthesized(step.Detail))
	switch {
	case step.Verb == engine.VerbDeliver:
		m.Sort, m.From, m.To, m.Text = sortEvent, laneServer, own, words(step.Detail, object)
	case step.Local:
		m.To, m.Outcome = own, step.Outcome
	case step.Verb == engine.VerbAnswer:
		m.From, m.To = laneServer, own
	case step.Verb == engine.VerbCall:
		m.To, m.Text = laneExternal, words(step.Detail, object)
	case step.Verb == engine.VerbStart || step.Verb == engine.VerbStop:
		m.To, m.Text = own, "the process "+step.Verb+"s"
	case step.Kind == "" && len(step.Changes) == 0 && own == laneUser:
		m.To = own
	}
	isRequestToOther := m.Sort == sortRequest && m.To != own
	if step.Failed || isRequestToOther {
		m.Outcome = step.Outcome
	}
	if len(step.Changes) > 0 {
		m.Fields = changedFields(s.Record, step.Changes[0])
	}
	m.Code = callSite(s.Record, step)
	if n := s.repeats[i]; n > 0 {
		m.Remark = "and " + strconv.Itoa(n) + " more of these"
	}
	for _, k := range s.Keys {
		if slices.Contains(k.Missed, i) {
			m.Remark = "enqueues nothing; it should have enqueued " + k.Name
		}
	}
	return m
}

// callSite returns the innermost position of a request's call stack that no request for another kind passes
// through, which skips the operator's helper functions. It leaves out the folder.
func callSite(r *record.Record, step *record.Step) string {
	if step.Exchange == nil || len(step.Exchange.Code) == 0 {
		return ""
	}
	i := slices.IndexFunc(step.Exchange.Code, func(at string) bool {
		return !slices.ContainsFunc(r.Steps, func(other record.Step) bool {
			return other.Kind != step.Kind && other.Kind != "" && other.Exchange != nil && slices.Contains(other.Exchange.Code, at)
		})
	})
	return path.Base(step.Exchange.Code[max(i, 0)])
}

func words(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}

func parenthesized(text string) string {
	if text == "" {
		return ""
	}
	return "(" + text + ")"
}

// formatMicros formats a time in seconds, so that the times of one diagram can be compared.
func formatMicros(us float64) string {
	return strconv.FormatFloat(math.Round(us)/1e6, 'f', -1, 64) + "s"
}

const (
	// maxFields is how many changed fields a label names, and maxShownValue the longest value that it shows.
	maxFields     = 3
	maxShownValue = 40
)

// changedFields describes the fields that a write changes. It returns "" for a creation or a deletion.
func changedFields(r *record.Record, c record.Change) string {
	if c.Type != engine.Modified || c.Before < 0 || c.After < 0 {
		return ""
	}
	var before, after any
	if utiljson.Unmarshal(r.Blobs[c.Before], &before) != nil || utiljson.Unmarshal(r.Blobs[c.After], &after) != nil {
		return ""
	}
	isEntered := func(d delta.ValuePair) bool {
		gainsFields := d.Before == nil && d.HasFields()
		return d.HasMaps() || gainsFields
	}
	var all []string
	whole := delta.ValuePair{Before: before, After: after}
	for _, d := range whole.Split(isEntered) {
		isSideEffect := d.IsBookkeeping() || d.Path.Dotted() == "metadata.deletionGracePeriodSeconds"
		if !isSideEffect {
			all = append(all, describeField(d))
		}
	}
	return strings.Join(abridge.Lines(all, maxFields), ", ")
}

func describeField(d delta.ValuePair) string {
	field := d.Path.Dotted()
	if d.After == nil {
		return "removes " + field
	}
	if text, err := utiljson.Marshal(d.After); err == nil && len(text) <= maxShownValue {
		return field + " = " + string(text)
	}
	return "sets " + field
}
