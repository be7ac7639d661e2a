package logmatch

import (
	"slices"
	"strings"
)

// An APIError is the class of a failed request.
type APIError string

// The values of APIError. ServerError is any other failure of a request: a status of 5xx or 429, a lost
// connection, or a denial by a quota or a webhook.
const (
	NotFound      APIError = "not-found"
	Conflict      APIError = "conflict"
	AlreadyExists APIError = "already-exists"
	Forbidden     APIError = "forbidden"
	Timeout       APIError = "timeout"
	ServerError   APIError = "server-error"
)

type phrase struct {
	words []string
	class APIError
}

// phrases holds what the API server, client-go and net/http say, by the first word.
var phrases = func() map[string][]phrase {
	byWord := map[string][]phrase{}
	for class, texts := range map[APIError][]string{
		NotFound:      {"not found", "could not find the requested"},
		Conflict:      {"operation cannot be fulfilled", "object has been modified", "conflict"},
		AlreadyExists: {"already exists"},
		Forbidden:     {"forbidden"},
		Timeout:       {"timeout", "timed out", "deadline exceeded"},
		ServerError: {
			"internal error", "internal server error", "error on the server", "service unavailable", "bad gateway",
			"unable to handle the request", "too many requests", "connection refused", "connection reset", "connection lost",
			"no route to host", "etcdserver", "exceeded quota", "denied the request", "denied request", "failed calling webhook",
		},
	} {
		for _, text := range texts {
			words := strings.Fields(text)
			byWord[words[0]] = append(byWord[words[0]], phrase{words, class})
		}
	}
	return byWord
}()

// An apiError is what a line says about failed requests.
type apiError struct {
	classes  []APIError
	resource string // such as "deployment", if the first error names one
	start    int    // the index of the first word that the server or the client library wrote
}

// apiErrorOf looks for the phrases of the API server outside a line's fields.
func apiErrorOf(words []word) apiError {
	found, clause := apiError{start: len(words)}, 0
	for i, w := range words {
		if w.colon {
			clause = i
		}
		// A failed connection reads: Get "https://...": dial tcp ...
		if w.colon && i > 0 && i+1 < len(words) && (words[i+1].text == "https" || words[i+1].text == "http") {
			found.start = min(found.start, i)
		}
		for _, p := range phrases[w.text] {
			end := min(i+len(p.words), len(words))
			if w.field || w.quoted || !slices.EqualFunc(words[i:end], p.words, func(w word, s string) bool { return w.text == s }) {
				continue
			}
			if len(found.classes) == 0 {
				found.start, found.resource = min(found.start, clause), resourceOf(words, clause, i)
			}
			if w.text == "exceeded" { // the server words it as "forbidden: exceeded quota"
				found.classes, found.resource = nil, ""
			}
			if !slices.Contains(found.classes, p.class) {
				found.classes = append(found.classes, p.class)
			}
		}
	}
	if len(found.classes) == 0 {
		found.start = len(words)
	}
	return found
}

// resourceOf returns the resource in `pods "a" not found`, `pods is forbidden` or `Operation cannot be fulfilled
// on pods "a"`, without its group. The cache of controller-runtime names the kind instead, so the ending is dropped.
func resourceOf(words []word, clause, first int) string {
	at := clause
	switch {
	case words[first].text == "operation" && first+5 < len(words):
		at = first + 5
	case first-clause > 2 && words[first-1].quoted && startsWrappedError(words[first-2]):
		at = first - 2
	case first-clause < 2 || first-clause > 3 || !words[clause+1].quoted && words[clause+1].text != "is":
		return ""
	}
	if words[at].isHole() || at == len(words)-1 {
		return ""
	}
	name, _, _ := strings.Cut(words[at].text, ".")
	return strings.TrimRight(name, "iesy")
}

// startsWrappedError reports whether the word before a quoted name is the resource of an error that was wrapped without a colon.
// The word then follows a comma or has an API group. Any other word may be prose, as in `the old copy of "a" already exists`.
func startsWrappedError(w word) bool {
	resource, _, hasGroup := strings.Cut(w.text, ".")
	if hasGroup {
		return isPlain(strings.ReplaceAll(resource, "-", ""))
	}
	return w.comma
}

// includes reports whether a run's error is the reported one. A program cannot tell whether a request that timed
// out or failed otherwise took effect, so those two classes are alike.
func (run apiError) includes(reported apiError) bool {
	transient := func(class APIError) bool { return class == Timeout || class == ServerError }
	for _, class := range reported.classes {
		if !slices.Contains(run.classes, class) && (!transient(class) || !slices.ContainsFunc(run.classes, transient)) {
			return false
		}
	}
	return run.resource == "" || reported.resource == "" || run.resource == reported.resource
}
