package state

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file holds the one vocabulary for health. Kubernetes standardizes only the conditions Ready and Available, so
// phases and the other conditions are read by their words.

// A Meaning is what a phase or a reason says about an object.
type Meaning int

// The meanings, from the worst to the best.
const (
	Silent  Meaning = iota // no known word, as in "Assembled"
	Failed                 // an error, as in "ReconcileFailed"
	Waiting                // work in progress, as in "Pending" or "NotReady"
	Negated                // any other "not", as in "NotConfigured": not ready, but perhaps on purpose
	Working                // ready or successfully finished, as in "Running" or "Completed"
)

// errorStems has only those forms of "fail" that report an error, unlike "Failover" and "Failsafe".
const errorStems = `error|fail(?:ed|ure|ing|to|s?(?:\b|_))|invalid|degraded`

// Stems match inside a text, because phases are also written as in "INPROGRESS" and "reconcilefailed".
var (
	failedStem  = regexp.MustCompile(`(?i)` + errorStems + `|unhealthy|unschedulable|backoff|rejected|refused|denied|forbidden|unsupported|not.?(supported|allowed)|immutable`)
	waitingStem = regexp.MustCompile(`(?i)pending|progress|wait|not.?ready|un(ready|available|known)|\binit|initiali[sz]|\bred\b|` +
		`(creat|start|provision|deploy|reconcil|updat|upgrad|expand|schedul|install|configur|scal|roll|bootstrapp)ing`)
)

var (
	// goalWords are the phases that an object is meant to reach if its kind has them.
	goalWords = []string{"ready", "healthy", "running", "available", "started"}
	// successWords end work that runs once, and so do the abortWords.
	successWords = []string{"succeeded", "successful", "success", "completed", "complete", "finished", "done"}
	abortWords   = []string{"stopped", "canceled", "cancelled", "aborted", "expired"}
	// workingWords say that an object works. The clearest comes first.
	workingWords = slices.Concat([]string{
		"ready", "healthy", "running", "available", "ok", "up", "green", "active", "online", "serving", "normal", "passing", "passed", "pass",
		"bound", "established", "provisioned",
	}, successWords, []string{"deployed", "installed", "synced", "reconciled", "applied", "started"})
	// stepWords only say what was done last. They are Silent, because many operators report "Created" long before
	// the children work.
	stepWords = []string{"created", "updated", "upgraded", "scaled", "configured", "unchanged"}
)

// MeaningOf classifies a phase, a reason or a short sentence. The worst word decides.
func MeaningOf(text string) Meaning {
	// A working word must stand alone: "ScaleUp" and "PodsStarted" describe only a part of the work.
	tokens := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' })
	switch {
	case failedStem.MatchString(text):
		return Failed
	case waitingStem.MatchString(text):
		return Waiting
	case slices.Contains(strings.Fields(wordsOf(text)), "not"):
		return Negated
	case slices.ContainsFunc(tokens, IsWorkingWord):
		return Working
	}
	return Silent
}

func isOneOf(word string, words []string) bool { return slices.Contains(words, strings.ToLower(word)) }

// IsWorkingWord reports whether a text is just one word that means Working, such as "green".
func IsWorkingWord(text string) bool { return isOneOf(text, workingWords) }

// IsGoal reports whether an object whose kind has this phase is meant to reach it.
func IsGoal(phase string) bool { return isOneOf(phase, goalWords) }

// isFinal reports whether a phase ends work that runs once.
func isFinal(phase string) bool { return isOneOf(phase, successWords) || isOneOf(phase, abortWords) }

// EndsWork reports whether a phase or the type of a condition says that work has ended, with or without success.
func EndsWork(name string) bool { return isFinal(name) || MeaningOf(name) == Failed }

// isResting reports whether a phase says that a lasting object has no work left, such as "Updated" or "Ready".
func isResting(phase string) bool {
	return isOneOf(phase, stepWords) || IsWorkingWord(phase) && !isFinal(phase)
}

// Healthiest returns the value of an enumeration that says most clearly that an object works, or "". The first word
// of a value decides, as in "ReadyToUse".
func Healthiest(values []string) string {
	for _, word := range workingWords {
		for _, value := range values {
			if first, _, _ := strings.Cut(wordsOf(value), " "); first == word && !NamesProblem(value) {
				return value
			}
		}
	}
	return ""
}

// IsReadyFlag reports whether a boolean field of this name is true in an object that works, such as readyToUse or
// controlPlaneInitialized.
func IsReadyFlag(name string) bool {
	isReached := func(word string) bool { return strings.HasSuffix(" "+wordsOf(name), " "+word) }
	return Healthiest([]string{name}) != "" ||
		!NamesProblem(name) && slices.ContainsFunc([]string{"ready", "initialized", "provisioned"}, isReached)
}

// problemWord matches the whole words that name a problem, beyond failedStem.
var problemWord = regexp.MustCompile(`\b(err(s|msg)?|(exception|paus|stop|taint|degrad|progress)\w*|pending|loading|down|dead|lag(ging)?|timed? ?outs?|` +
	`not|notready|un(ready|known|\w{3,}(ed|able))|dis(abled|connected))\b`)

// NamesProblem reports whether the name of a field, or a value, speaks of a problem. "ReplicationLag" and "IsDown"
// do, but "Flag" and "Download" do not.
func NamesProblem(name string) bool {
	return failedStem.MatchString(name) || problemWord.MatchString(wordsOf(name))
}

// wordEnd matches the places at which a word ends: at punctuation, and before a capital letter.
var wordEnd = regexp.MustCompile(`([a-z\d])([A-Z])|[^A-Za-z\d]`)

// wordsOf returns a name as words in lower case: "a.io/configHash" becomes "a io config hash".
func wordsOf(name string) string { return strings.ToLower(wordEnd.ReplaceAllString(name, "$1 $2")) }

// Words returns the words of a name or a path in lower case and without a plural s, and leaves out numbers.
func Words(name string) (all []string) {
	for word := range strings.FieldsSeq(wordsOf(name)) {
		if !consistsOf(word, digits) {
			all = append(all, strings.TrimSuffix(word, "s"))
		}
	}
	return all
}

// PhaseFields are the fields of a status that may hold the phase of the whole object.
var PhaseFields = []string{"phase", "state", "status", "stage", "health"}

// isPhaseField reports whether a field holds the phase of the object or of a part, such as backupState.
func isPhaseField(name string) bool { return endsInOneOf(strings.ToLower(name), PhaseFields) }

// The types of conditions. Except for the first two lists, each entry stands for all types that end in it.
var (
	// ReadyConditions are the conventional types for the readiness of the whole object.
	ReadyConditions = []string{"Ready", "Available"}
	// mainConditions must be True in an object that has them.
	mainConditions = slices.Concat(ReadyConditions, []string{"Healthy", "Reconciled", "Synced"})
	// goodConditions stay True while the object works.
	goodConditions = slices.Concat(mainConditions, []string{"Valid", "Accepted"})
	// outcomeConditions report the result of one step, which another history may never have needed.
	outcomeConditions = []string{"Succeeded", "Success", "Successful", "Established", "Provisioned"}
	// badConditions report a problem when they are True.
	badConditions = []string{"Error", "Errored", "Failed", "Failure", "Degraded", "Invalid", "Stalled"}
)

func endsInOneOf(name string, endings []string) bool {
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(name, ending) })
}

func isBadCondition(name string) bool { return endsInOneOf(name, badConditions) }

// isGoodCondition reports whether a type ends in one of the goodConditions or of further endings, and does not
// negate it as "NotReady" does.
func isGoodCondition(name string, endings ...string) bool {
	return (endsInOneOf(name, goodConditions) || endsInOneOf(name, endings)) && !slices.Contains(strings.Fields(wordsOf(name)), "not")
}
