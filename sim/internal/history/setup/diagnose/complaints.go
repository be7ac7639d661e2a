package diagnose

import (
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Rejection returns the message with which the API server or a webhook refused one of the user's objects, or "".
func Rejection(r *run.Result) string {
	for _, c := range r.Checks {
		if c.Name == check.TimelineHappens && !c.OK {
			return c.Message
		}
	}
	return ""
}

// Complaints returns the words of everything that went wrong with a sample in a run: a rejection or a panic, the
// errors that the operator logged or returned, and the problem in the sample's status. A caller looks for names that it
// knows among them, such as the keys that the operator's source reads, and so depends on no wording.
func Complaints(s *discover.Sample, r *run.Result) map[string]bool {
	texts := map[string]bool{Rejection(r): true, statusProblem(s, r.Trace): true}
	for _, exit := range r.Exits {
		texts[exit.Value] = true
	}
	for i := range r.Trace.Notes {
		if n := &r.Trace.Notes[i]; n.Source != protocol.SourceLog || n.Op != "info" || len(r.Exits) > 0 || mentionsError.MatchString(n.Text) {
			texts[n.Text] = true
		}
	}
	all := map[string]bool{}
	for text := range texts {
		for word := range Words(text) {
			all[word] = true
		}
	}
	return all
}

// Words returns the words of a text. A word may have the punctuation of Kubernetes' names and keys, as in
// example.com/tls.crt. The parts between its slashes count as words too, because "default/key" names an object.
func Words(text string) map[string]bool {
	all := map[string]bool{}
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-/", r)
	}) {
		word = strings.TrimRight(word, ".")
		all[word] = true
		for part := range strings.SplitSeq(word, "/") {
			all[part] = true
		}
	}
	return all
}
