package bugreport

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A value shorter than minSecret is replaced only where its position marks it as secret. One shorter than
// minSubstring is replaced only as a whole word.
const (
	minSecret    = 4
	minSubstring = 8
)

// A form is one spelling of a secret value.
type form struct {
	secret, dummy string
	// ordinary is set for a word that may stay in a name, an image or an enum value. See names.
	ordinary bool
}

var base64Word = regexp.MustCompile(`[A-Za-z0-9+/]{8,}={0,2}`)

func encodeBase64(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

// spellings returns the forms of all secret values by their first minSecret bytes, longest first.
func (r *redactor) spellings() map[string][]form {
	if r.forms != nil {
		return r.forms
	}
	var all []form
	for secret, dummy := range r.dummies {
		if len(secret) < minSecret {
			continue
		}
		quoted := strconv.Quote(secret)
		marshalled, _ := json.Marshal(secret) // a string always has an encoding
		for _, s := range []string{secret, quoted[1 : len(quoted)-1], string(marshalled[1 : len(marshalled)-1]), url.QueryEscape(secret), strings.Trim(fmt.Sprint([]byte(secret)), "[]")} {
			all = append(all, form{s, dummy, r.names.isOrdinary(s)})
		}
		all = append(all, form{encodeBase64(secret), encodeBase64(dummy), false})
	}
	slices.SortFunc(all, func(a, b form) int {
		return cmp.Or(len(b.secret)-len(a.secret), strings.Compare(a.secret, b.secret), strings.Compare(a.dummy, b.dummy))
	})
	r.forms = map[string][]form{}
	for _, f := range slices.Compact(all) {
		r.forms[f.secret[:minSecret]] = append(r.forms[f.secret[:minSecret]], f)
	}
	return r.forms
}

// text replaces the secret values in s, also where they are a part of something in base64.
func (r *redactor) text(s string) string { return r.encoded(r.plain(s)) }

// identifier redacts a name, an image or an enum value. Unlike the method text, it keeps ordinary words
// such as "postgres".
func (r *redactor) identifier(s string) string {
	return r.encoded(r.replaceCredentials(r.replaceKnown(s, true)))
}

// encoded replaces the secret values in the words of s that are base64.
func (r *redactor) encoded(s string) string {
	return base64Word.ReplaceAllStringFunc(s, func(word string) string {
		if decoded, ok := decodeBase64(word); ok {
			if redacted := r.plain(decoded); redacted != decoded {
				return encodeBase64(redacted)
			}
		}
		return word
	})
}

func (r *redactor) plain(s string) string { return r.replaceCredentials(r.replaceKnown(s, false)) }

// replaceCredentials replaces the values that the surrounding text marks as secret.
func (r *redactor) replaceCredentials(s string) string {
	return mask.ReplaceCredentials(mask.WithoutStandIns(s), r.dummy)
}

func (r *redactor) dummy(value string) string {
	return cmp.Or(r.dummies[strings.TrimSpace(value)], "redacted")
}

// replaceKnown replaces the values that were learned.
func (r *redactor) replaceKnown(s string, keepOrdinary bool) string {
	forms := r.spellings()
	if len(forms) == 0 {
		return s
	}
	inWord := func(i int) bool {
		return i >= 0 && i < len(s) && (isDigit(s[i]) || s[i]|0x20 >= 'a' && s[i]|0x20 <= 'z') && (i == 0 || s[i-1] != '\\')
	}
	var out strings.Builder
	done := 0
	for i := 0; i+minSecret <= len(s); i++ {
		for _, f := range forms[s[i:i+minSecret]] {
			if f.ordinary && keepOrdinary {
				continue
			}
			if end := i + len(f.secret); strings.HasPrefix(s[i:], f.secret) && (len(f.secret) >= minSubstring || !inWord(i-1) && !inWord(end)) {
				out.WriteString(s[done:i] + f.dummy)
				done, i = end, end-1
				break
			}
		}
	}
	return out.String() + s[done:]
}

// line redacts every part of a line. The parts are unescaped, so they can show a value that Text hides.
func (r *redactor) line(l LogLine) LogLine {
	if text := r.text(l.Text); text != l.Text {
		parsed, _ := parseLine(text)
		l.Text, l.Message, l.Error, l.Body, l.Fields, l.Caller = text, parsed.Message, parsed.Error, parsed.Body, parsed.Fields, parsed.Caller
	}
	parts := []*string{&l.Message, &l.Error, &l.Body}
	for i := range l.Fields {
		parts = append(parts, &l.Fields[i].Value)
	}
	if l.Panic != nil {
		parts = append(parts, &l.Panic.Value)
	}
	for _, part := range parts {
		// Unescaping is the only way in which a part differs from Text.
		if !strings.Contains(l.Text, *part) {
			*part = r.text(*part)
		}
	}
	return l
}

// freeKeys are the fields whose keys are chosen by users, and so could hold a secret value.
var freeKeys = []string{"labels", "annotations", "matchLabels", "selector", "nodeSelector"}

// object redacts an object in place. parent is the name of the field that holds it.
func (r *redactor) object(parent string, o map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(o)) {
		if data, ok := secretData(o, key); ok {
			for name := range data {
				data[name] = r.data(name, scalar(data[name]), key == "data")
			}
			continue
		}
		switch {
		case key == "apiVersion" || key == "kind":
		case key == lastApplied:
			o[key] = r.applied(jsonobj.String(o, key))
		case r.isSecretMember(parent, o, key):
			if _, isNumber := o[key].(int64); isNumber {
				o[key] = int64(1)
			} else {
				o[key] = r.dummy(scalar(o[key]))
			}
		case (key == "data" || key == "stringData") && jsonobj.String(o, "kind") == "Secret":
			delete(o, key) // it is not a map
		case parent == "annotations" && credentialsName.MatchString(key):
			o[key] = r.value(key, o[key], false)
		default:
			o[key] = r.value(key, o[key], true)
		}
		if m, ok := o[key].(map[string]any); ok && slices.Contains(freeKeys, key) {
			renamed := map[string]any{}
			for _, name := range slices.Sorted(maps.Keys(m)) {
				renamed[r.replaceCredentials(r.replaceKnown(name, true))] = m[name]
			}
			o[key] = renamed
		}
	}
}

// value redacts the value of a field. mayName is false where a word is more likely a credential than a name.
func (r *redactor) value(field string, value any, mayName bool) any {
	switch v := value.(type) {
	case string:
		switch {
		case mayName && r.names.keys[v]: // the Secret keeps its keys, so references to them must stay too
			return v
		case mayName && isIdentifier(field, v):
			return r.identifier(v)
		}
		return r.text(v)
	case []any:
		afterFlag := false
		for i, item := range v {
			v[i] = r.value(field, item, mayName && !afterFlag)
			afterFlag = strings.HasPrefix(scalar(item), "-")
		}
	case map[string]any:
		r.object(field, v)
	}
	return value
}

// data returns the replacement for a value of a Secret. The API server requires JSON under two keys.
func (r *redactor) data(name, value string, encoded bool) string {
	if decoded, ok := decodeBase64(strings.Join(strings.Fields(value), "")); encoded && ok {
		value = decoded
	}
	dummy := r.dummy(value)
	switch {
	case value == "":
		return ""
	case name == ".dockerconfigjson":
		dummy = `{"auths":{}}`
	case name == ".dockercfg":
		dummy = "{}"
	}
	if encoded {
		return encodeBase64(dummy)
	}
	return dummy
}

// applied redacts the copy of an object that kubectl apply keeps in an annotation.
func (r *redactor) applied(text string) string {
	var o map[string]any
	if json.Unmarshal([]byte(text), &o) != nil {
		return "{}"
	}
	r.object("", o)
	redacted, _ := json.Marshal(o) // it came from JSON
	return string(redacted)
}
