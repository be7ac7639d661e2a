package bugreport

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

var (
	// plainWord matches a word such as "postgres", "ClusterIP" or "TCP". Generated credentials have digits, signs or
	// letters in random case.
	plainWord = regexp.MustCompile(`^(?:[A-Za-z][a-z]{1,13}(?:[A-Z][a-z]{2,9})?[A-Z]{0,3}|[A-Z]{2,10})$`)
	// nameSyntax matches the names of objects and hosts, label values and enum values.
	nameSyntax = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)
	// addressSyntax matches a URL, whose password the patterns of credentials find, or a host with a port.
	addressSyntax = regexp.MustCompile(`^(?:[a-z][\w+.-]*://\S*|[\w.-]+:\d+)$`)
	// imageSyntax matches an image, with or without its registry, tag and digest.
	imageSyntax = regexp.MustCompile(`^[\w./:-]+(?:@sha\d+:\w+)?$`)
)

// names holds what the objects of a report show to be no secret. A Secret may hold "username: postgres", and
// replacing that word in an image or an enum value would make a manifest invalid.
type names struct {
	// keys are the keys of Secrets and ConfigMaps.
	keys map[string]bool
	// words are in lower case. They are the parts of images, kinds, object names and keys, and the values that
	// Secrets hold under a key that is not named like a credential.
	words map[string]bool
}

// learn records the names in an object.
func (n *names) learn(o map[string]any) {
	if n.keys == nil {
		n.keys, n.words = map[string]bool{}, map[string]bool{}
	}
	metadata, _ := o["metadata"].(map[string]any)
	kind := jsonobj.String(o, "kind")
	n.learnWords(kind, jsonobj.String(o, "apiVersion"), jsonobj.String(metadata, "name"), jsonobj.String(metadata, "namespace"))
	n.learnImages("", o)
	if kind != "Secret" && kind != "ConfigMap" {
		return
	}
	for _, section := range []string{"data", "stringData"} {
		data, _ := o[section].(map[string]any)
		for key := range data {
			n.keys[key] = true
			n.learnWords(key)
			value := scalar(data[key])
			if decoded, ok := decodeBase64(value); ok && section == "data" {
				value = decoded
			}
			if kind == "Secret" && !isCredentialKey(key) {
				n.words[strings.ToLower(strings.TrimSpace(value))] = true
			}
		}
	}
}

// isCredentialKey reports whether the key of a Secret is named like a credential, as "db-pass" and "tls.key" are.
func isCredentialKey(key string) bool {
	return mask.IsCredentialField(key) || mask.LeadsToCredential(key)
}

func (n *names) learnWords(texts ...string) {
	for _, text := range texts {
		for _, word := range splitWords(text) {
			n.words[strings.ToLower(word)] = true
		}
	}
}

func splitWords(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
}

func (n *names) learnImages(field string, value any) {
	switch v := value.(type) {
	case string:
		if isImage(field, v) {
			n.learnWords(v)
		}
	case []any:
		for _, item := range v {
			n.learnImages(field, item)
		}
	case map[string]any:
		for key, member := range v {
			n.learnImages(key, member)
		}
	}
}

func isImage(field, value string) bool {
	field = strings.TrimSuffix(strings.ToLower(field), "name")
	return (strings.HasSuffix(field, "image") || field == "images" || field == "repository") && imageSyntax.MatchString(value)
}

// isIdentifier reports whether the value of a field has the form of a name, an enum value, an address or an image.
func isIdentifier(field, value string) bool {
	return nameSyntax.MatchString(value) || addressSyntax.MatchString(value) || isImage(field, value)
}

// isOrdinary reports whether a secret value is a plain word that the report also uses for something public.
func (n *names) isOrdinary(value string) bool {
	return plainWord.MatchString(value) && n.words[strings.ToLower(value)]
}

// selectsKey reports whether a member of o with a name such as "secretKey" holds the name of a key, and not a
// credential. That is so if the report has a Secret with that key, or if the value consists of plain words and o
// refers to another object. parent is the name of the field that holds o.
func (n *names) selectsKey(parent string, o map[string]any, name, value string) bool {
	if !strings.HasSuffix(strings.ToLower(name), "key") || !nameSyntax.MatchString(value) {
		return false
	}
	if n.keys[value] {
		return true
	}
	for _, word := range splitWords(value) {
		if !plainWord.MatchString(word) {
			return false
		}
	}
	for sibling, member := range o {
		if selector, _ := member.(map[string]any); strings.HasSuffix(sibling, "Ref") && selector["key"] != nil {
			return true
		}
	}
	return strings.HasSuffix(parent, "Ref") || jsonobj.String(o, "secretName") != ""
}
