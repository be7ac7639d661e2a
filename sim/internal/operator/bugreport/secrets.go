package bugreport

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

var (
	credentialsName = regexp.MustCompile(`(?i)credentials?$`)
	inlineEnv       = regexp.MustCompile(`(?i)name\\*"?: ?\\*"?(\w+)\\*"?,? ?\\*"?value\\*"?: ?\\*"?([^"\\,}]+)`)
	inlineData      = regexp.MustCompile(`\\*"(?:data|stringData)\\*": ?\{([^{}]*)`)
	// printedData and printedItem match a Secret as Go's fmt prints it.
	printedData = regexp.MustCompile(`Data: ?map(?:\[string\]\S*?\{((?:[^{}]|\{[^{}]*\})*)\}|\[((?:[^\[\]]|\[[^\[\]]*\])*)\])`)
	printedItem = regexp.MustCompile(`[\w.-]+"?: ?(?:\[\]\w+)?[\[{"]?([^,\]}"]+)`)
	inlineItem  = regexp.MustCompile(`": ?\\*"([^"\\]+)`)
	yamlMember  = regexp.MustCompile(`^(?:- )?"?([\w./-]+)"?:(?:\s+(.*))?$`)
)

// A redactor learns secret values from the whole report, and then replaces them wherever they appear.
type redactor struct {
	dummies map[string]string // by secret value
	size    int
	forms   map[string][]form // built from dummies on first use
	names   names
}

// learn records a secret value.
func (r *redactor) learn(value string) {
	value = strings.TrimSpace(value)
	if r.dummies[value] != "" || mask.IsHarmless(value) || r.size > maxSecretBytes {
		return
	}
	if r.dummies == nil {
		r.dummies = map[string]string{}
	}
	// A dummy is valid as a name, a label value and a part of a URL. Different values keep different dummies.
	r.dummies[value] = fmt.Sprintf("redacted%d", len(r.dummies)+1)
	r.size += len(value) + 64
	r.forms = nil
}

// learnData records a value of a Secret, which may be a file with credentials of its own.
func (r *redactor) learnData(value string, encoded bool) {
	if decoded, ok := decodeBase64(strings.Join(strings.Fields(value), "")); encoded && ok {
		if !utf8.ValidString(decoded) {
			r.learn(value) // it may be plain text that was put in the wrong field
		}
		value = decoded
	}
	r.learn(value)
	r.learnText(value)
	for line := range strings.Lines(value) {
		if len(line) >= 12 && !strings.HasPrefix(line, "-----") {
			r.learn(line)
		}
	}
}

func decodeBase64(s string) (string, bool) {
	b, err := base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/").Replace(strings.TrimRight(s, "=")))
	return string(b), err == nil
}

// learnText records the credentials in free text, including those of objects that a log line quotes.
func (r *redactor) learnText(text string) {
	if !mask.MayHoldCredential(text) {
		return
	}
	for _, value := range mask.CredentialsIn(text) {
		r.learn(value)
	}
	for _, m := range inlineEnv.FindAllStringSubmatch(text, -1) {
		if mask.IsCredentialName(m[1]) {
			r.learn(m[2])
		}
	}
	if !strings.Contains(strings.ToLower(text), "secret") {
		return
	}
	for _, data := range printedData.FindAllStringSubmatch(text, -1) {
		for _, m := range printedItem.FindAllStringSubmatch(data[1]+data[2], -1) {
			r.learn(m[1])
		}
	}
	for _, data := range inlineData.FindAllStringSubmatch(text, -1) {
		for _, m := range inlineItem.FindAllStringSubmatch(data[1], -1) {
			r.learn(m[1])
			if decoded, ok := decodeBase64(m[1]); ok && utf8.ValidString(decoded) {
				r.learn(decoded)
			}
		}
	}
}

// learnDocument records secret values line by line, which also works for a document that cannot be parsed.
func (r *redactor) learnDocument(lines []string) {
	var values []func()
	flush := func(secret bool) {
		for _, learn := range values {
			if secret {
				learn()
			}
		}
		values = nil
	}
	section, indent, name, kind, kindIndent := "", 0, "", "", 0
	for _, line := range lines {
		text := strings.TrimSpace(line)
		key, value := "", text
		if m := yamlMember.FindStringSubmatch(text); m != nil {
			key, value = m[1], m[2]
		}
		value = strings.Trim(value, `"',|>{}`)
		if text != "" && indentOf(line) <= indent {
			section = ""
		}
		switch {
		case section != "":
			encoded := section == "data"
			values = append(values, func() { r.learnData(value, encoded) })
		case key == "data" || key == "stringData":
			section, indent = key, indentOf(line)
		case key == "apiVersion" && kind != "" && indentOf(line) <= kindIndent && len(values) > 0:
			flush(kind == "Secret")
			kind = ""
		case key == "kind" && (kind == "" || indentOf(line) <= kindIndent) && value != "List":
			kind, kindIndent = value, indentOf(line)
		case key == "name":
			name = value
		case key == "value" && mask.IsCredentialName(name), mask.IsCredentialField(key):
			r.learn(value)
		}
	}
	flush(kind == "Secret" || kind == "SecretList" || kind == "")
}

// learnObject records the secret values in an object and in the objects that it embeds. parent is the name of the
// field that holds value.
func (r *redactor) learnObject(parent string, value any) {
	switch v := value.(type) {
	case string:
		r.learnText(v)
	case []any:
		for i, item := range v {
			if secret, ok := item.(string); ok && i > 0 && isSecretFlag(v[i-1]) && !strings.HasPrefix(secret, "-") {
				r.learn(secret)
			}
			r.learnObject(parent, item)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			var applied any
			if data, ok := secretData(v, key); ok {
				for _, name := range slices.Sorted(maps.Keys(data)) {
					r.learnData(scalar(data[name]), key == "data")
				}
			} else if key == lastApplied && json.Unmarshal([]byte(jsonobj.String(v, key)), &applied) == nil {
				r.learnObject("", applied)
			} else if r.isSecretMember(parent, v, key) {
				r.learn(scalar(v[key]))
			} else {
				r.learnAnnotations(key, v[key])
				r.learnObject(key, v[key])
			}
		}
	}
}

// learnAnnotations records the annotations that are named like credentials, if a field holds annotations. A field of
// a spec with such a name usually refers to a Secret instead.
func (r *redactor) learnAnnotations(field string, value any) {
	if annotations, is := value.(map[string]any); is && field == "annotations" {
		for _, name := range slices.Sorted(maps.Keys(annotations)) {
			if credentialsName.MatchString(name) {
				r.learn(scalar(annotations[name]))
			}
		}
	}
}

func isSecretFlag(arg any) bool {
	s, _ := arg.(string)
	return strings.HasPrefix(s, "-") && mask.IsCredentialField(s)
}

// secretData returns o[key] if it holds the values of a Secret.
func secretData(o map[string]any, key string) (map[string]any, bool) {
	data, ok := o[key].(map[string]any)
	return data, ok && jsonobj.String(o, "kind") == "Secret" && (key == "data" || key == "stringData")
}

// isSecretMember reports whether o[key] is a credential, judging by its name or by that of its variable. parent is
// the name of the field that holds o.
func (r *redactor) isSecretMember(parent string, o map[string]any, key string) bool {
	value := scalar(o[key])
	name := key
	isSecret := mask.IsCredentialField(key)
	if key == "value" {
		name = jsonobj.String(o, "name")
		isSecret = mask.IsCredentialName(name)
	}
	return isSecret && !mask.IsHarmless(value) && !r.names.selectsKey(parent, o, name, value)
}

// scalar returns a string or a number as text, and "" for other values.
func scalar(value any) string {
	switch value.(type) {
	case string, int64, float64:
		return fmt.Sprint(value)
	}
	return ""
}
