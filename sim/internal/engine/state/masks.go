package state

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Purpose says why states are compared. Masks differ between purposes only where one needs it.
type Purpose uint8

const (
	// Oracles is the scope of Comparison, which the oracles and the comparison of two revisions use.
	Oracles Purpose = 1 << iota
	// EndState is the scope of FinalState. Its runs have the same history, so a hash or an ID is evidence there.
	EndState
	// Causes is the scope of FieldsByIndex. The first field that differs enters the ID of a finding, so the masks
	// of this scope must not change.
	Causes
	// Flapping is the scope of Fingerprint, which hides fields only in the metadata. Its masks decide the verdicts of
	// saved scenarios, and must not change.
	Flapping
)

// A mask hides something that differs between two correct runs. It selects objects, fields or text.
type mask struct {
	name, reason string
	in           Purpose
	// kinds hides whole objects. Together with path, it limits the mask to the fields of these kinds.
	kinds []string
	// names and endings hide the fields, at any depth, whose name is or ends in one of these. They are in lower case.
	names, endings []string
	// path hides fields. If value is set, it must match the value on one side. If key is set, it must match the words
	// of the key of a label or an annotation, as wordsOf returns them.
	path, value, key *regexp.Regexp
	// where hides the fields for which it returns true, given their values in the states that have them.
	where func(path string, values []any) bool
	// text hides a part of any value.
	text *regexp.Regexp
}

// PodNetwork is the prefix of the addresses that the simulated kubelet gives to pods.
const PodNetwork = "10.244."

// digestValue matches a number, or a text with a part that is no word: hexadecimal, without vowels as in
// pod-template-hash, or base64.
const digestValue = `^[\d\W]*$|[0-9a-f]{6}|[bcdfghjklmnpqrstvwxz\d]{6}|[A-Za-z\d+/]{16}|[A-Za-z]\d+[A-Za-z]+\d`

var (
	// metadataField matches the path of a label or an annotation. Its group is the key.
	metadataField = regexp.MustCompile(`(?i)(?:^|\.)(?:annotations|labels|(?:selector\.)?matchLabels|selector)\.([^\[]*)$`)
	// annotationField is like metadataField for annotations only.
	annotationField = regexp.MustCompile(`(?i)(?:^|\.)annotations\.([^\[]*)$`)
	// moment matches a date with a time, a time of day, or a Unix time in the years in which runs take place.
	moment     = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*(?:Z| ?[+-]\d\d:?\d\d)?(?: UTC)?(?: m=[+\d.]+)?|\d\d:\d\d:\d\d|\b1[89]\d{8}(?:\d{3})*\b`)
	digestText = regexp.MustCompile(digestValue)
	number     = regexp.MustCompile(`^\d+$`)
)

// masks is the one table of what comparisons leave out. Each row needs a case in TestMasks. Keep
// doc.go in step.
var masks = []mask{
	{
		name: "definitions", reason: "a CRD is long, and not the result of a reconcile",
		in: Oracles | EndState, kinds: []string{"CustomResourceDefinition"},
	}, {
		name: "records", reason: "each object records one event of the history",
		in: Oracles, kinds: []string{"CertificateSigningRequest", "ControllerRevision"},
	},

	{
		name: "identity", reason: "the API server issues these values, and controllers copy them",
		in: Oracles | EndState | Causes, names: []string{"uid", "resourceversion", "observedgeneration", "creationtimestamp"},
	}, {
		name: "write records", reason: "these fields depend on the number of writes, and a message on the last error",
		in: EndState | Causes, names: []string{"generation", "managedfields", "message"},
	}, {
		name: "server metadata", reason: "every write or creation changes these fields",
		in: Flapping, names: []string{"resourceversion", "managedfields", "generation", "uid"},
	}, {
		name: "time fields", reason: "a fault delays what follows it",
		in: Causes, path: regexp.MustCompile(`(?i)(^|\.)[a-z]*time(stamp)?$`),
	}, {
		name: "histories", reason: "these fields record earlier states",
		in: EndState, endings: []string{"history", "histories", "resourceversion", "resourceversions", "restartcount"},
	}, {
		name: "copied versions", reason: "a field such as secretVersion holds the resourceVersion of another object",
		in: EndState, endings: []string{"version"}, value: number,
	}, {
		name: "CA bundles", reason: "each start may generate another certificate authority",
		in: Oracles | EndState, names: []string{"cabundle"},
	}, {
		name: "bookkeeping in a status", reason: "counters, digests and explanations depend on the way to the state",
		in: Oracles, where: isBookkeeping,
	}, {
		name: "the past in a status", reason: "fields such as lastBackup, startedAt and jobID describe single events",
		in: Oracles, path: regexp.MustCompile(`^status(\..*)?\.(last|old|initial|next)([A-Z]|$|\.)|^status\..*[a-z](At|ID|Id|UID)$`),
	}, {
		name: "allocations", reason: "the cluster allocates addresses, ports, volumes and nodes in the order of the requests",
		in: Oracles | EndState, kinds: []string{"Service", "PersistentVolumeClaim", "Pod"},
		path: regexp.MustCompile(`^spec\.(clusterIPs?|ipFamilies|healthCheckNodePort|ports\[.*\]\.nodePort|volumeName|nodeName)$`),
	},

	// A key says little by itself: upstream-hash-by has the word "hash", and a setting as its value.
	{
		name: "digest keys", reason: "a digest may cover generated text, such as a password",
		in: Oracles, path: metadataField,
		key: regexp.MustCompile(`(hash|hashes|checksums?|digests?|\bsha\d+(sum)?)\d*\b`), value: digestText,
	}, {
		name: "revision keys", reason: "a serial number depends on the number of earlier writes",
		in: Oracles, path: metadataField,
		key: regexp.MustCompile(`(revision|generation|resource ?version)s?\b`), value: regexp.MustCompile(`\d|` + digestValue),
	}, {
		name: "counter keys", reason: "a counter depends on the number of earlier attempts",
		in: Oracles, path: annotationField, key: regexp.MustCompile(`\b(count|counter|attempts?|retries)$`), value: number,
	}, {
		name: "keys of the past", reason: "a record of the past may have any value",
		in: Oracles, path: annotationField, key: regexp.MustCompile(`applied\b|\b(last|previous(ly)?|original|change cause)\b|restart|timestamp`),
	}, {
		name: "copied specs", reason: "a JSON object in an annotation is usually a copy of an earlier spec",
		in: Oracles, path: annotationField, value: regexp.MustCompile(`^\{"`),
	},

	{
		name: "keys and certificates", reason: "they are generated at random; a Secret holds them in base64",
		in: Oracles | EndState, text: regexp.MustCompile(`^(?:-----BEGIN|LS0tLS1CRUdJT)(?s:.*)`),
	}, {
		name: "times", reason: "another history reaches the same state at another time",
		in: Oracles | EndState, text: moment,
	}, {
		name: "timestamps", reason: "a condition that is set again gets a new time",
		in: Flapping, text: regexp.MustCompile(`\d\d\d\d-\d\d-\d\dT\d\d:\d\d:\d\d[^"]*`),
	}, {
		name: "UIDs", reason: "an object that is created again has another UID",
		in: Oracles | EndState, text: regexp.MustCompile(`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`),
	}, {
		name: "addresses", reason: "pods and Services get their addresses in the order of their creation",
		in: Oracles | EndState, text: regexp.MustCompile(`\b(?:` + regexp.QuoteMeta(PodNetwork) + `|10\.0\.)\d+\.\d+(?:$|[^\d./])`),
	}, {
		name: "digests", reason: "a digest may cover generated text",
		in: Oracles, text: regexp.MustCompile(`\b[0-9a-f]{32,}\b`),
	},
}

// A Masked says that a rule has kept a field out of a comparison. It holds no value, which might be a secret.
type Masked struct {
	Kind, Field  string
	Rule, Reason string
}

func (m Masked) String() string {
	return fmt.Sprintf("%s %s (%s: %s)", m.Kind, m.Field, m.Rule, m.Reason)
}

// hidesKind reports whether the scope leaves out all objects of a kind.
func (s Purpose) hidesKind(kind string) bool {
	for i := range masks {
		if m := &masks[i]; m.in&s != 0 && m.path == nil && slices.Contains(m.kinds, kind) {
			return true
		}
	}
	return false
}

// hidesField reports whether the scope leaves out a field, given its value in each state that has it.
func (s Purpose) hidesField(kind, path string, values ...any) bool {
	return s.maskOfField(kind, path, values...) != nil
}

// maskOfField returns the first mask of the scope that hides a field, or nil.
func (s Purpose) maskOfField(kind, path string, values ...any) *mask {
	name := strings.ToLower(path[strings.LastIndex(path, ".")+1:])
	for i := range masks {
		if m := &masks[i]; m.in&s != 0 && (m.selects(kind, path, name) && m.accepts(path, values) || m.where != nil && m.where(path, values)) {
			return m
		}
	}
	return nil
}

// maskOfText returns the first mask of the scope that hides a part of a text, or nil.
func (s Purpose) maskOfText(text string) *mask {
	for i := range masks {
		if m := &masks[i]; m.in&s != 0 && m.text != nil && m.text.MatchString(text) {
			return m
		}
	}
	return nil
}

// selects reports whether the mask is about a field. name is the last part of the path, in lower case.
func (m *mask) selects(kind, path, name string) bool {
	if m.path == nil {
		return slices.Contains(m.names, name) || endsInOneOf(name, m.endings)
	}
	return (m.kinds == nil || slices.Contains(m.kinds, kind)) && m.path.MatchString(path)
}

// accepts reports whether the key and the values of a selected field meet the conditions of the mask.
func (m *mask) accepts(path string, values []any) bool {
	if m.key != nil {
		key := m.path.FindStringSubmatch(path)[1]
		if m.value == nil { // the key alone decides, so a domain such as applied.example.com must not count
			key = key[strings.Index(key, "/")+1:]
		}
		if !m.key.MatchString(wordsOf(key)) {
			return false
		}
	}
	return m.value == nil || slices.ContainsFunc(values, func(value any) bool {
		text, isText := value.(string)
		return isText && m.value.MatchString(text)
	})
}

// maskedText holds, for each scope that masks text, one pattern for all that text.
var maskedText = map[Purpose]*regexp.Regexp{Oracles: textPattern(Oracles), EndState: textPattern(EndState), Flapping: textPattern(Flapping)}

func textPattern(s Purpose) *regexp.Regexp {
	var alternatives []string
	for _, m := range masks {
		if m.in&s != 0 && m.text != nil {
			alternatives = append(alternatives, fmt.Sprintf("(?:%s)", m.text))
		}
	}
	return regexp.MustCompile(strings.Join(alternatives, "|"))
}

// Blur replaces keys, certificates, times, UIDs, digests, assigned addresses and generated names with "*".
func Blur(text string) string { return Role(maskedText[Oracles].ReplaceAllString(text, "*")) }
