package helm

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A saved scenario may not hold what a chart computes for a Secret, such as a hash or a derived password, and no file could give
// it back to a replay. So each computed word becomes a dummy of the same length before the first run, and a finding replays with
// exactly the objects that showed it.

var (
	// A shorter word is likely to be an ordinary one, and a long run of letters and slashes may be base64.
	word    = regexp.MustCompile(`[A-Za-z0-9]{6,}`)
	encoded = regexp.MustCompile(`[A-Za-z0-9+/]{8,}={0,2}`)
)

// A replacer replaces the computed words of one rendered chart.
type replacer struct {
	// written is the text of all inputs in lower case, and settings holds the key of each text among the values.
	written  string
	settings map[string]string
	dummies  map[string]string
}

// replaceComputed replaces each word of a Secret that the chart and its values lack, wherever the objects have it. The text of a
// chart that is not in the repository stays out of saved scenarios too.
func replaceComputed(rendered *RenderedChart, isInRepository bool) {
	var secrets []map[string]any
	for _, o := range rendered.Objects {
		if o.GetKind() == "Secret" {
			secrets = append(secrets, o.Object)
		}
	}
	if len(secrets) == 0 {
		return
	}
	r := newReplacer(rendered.source, rendered.values)
	for _, o := range secrets {
		for key, value := range dataOf(o) {
			if !r.isWritten(value) && !isPEM(value) {
				r.addDummies(jsonobj.String(o, "metadata", "name")+"/"+key, asText(value))
				r.learnSettings(key, value)
			}
		}
	}
	if len(r.dummies) > 0 {
		for _, o := range rendered.Objects {
			r.replaceIn(o.Object)
		}
	}
	for _, o := range secrets {
		for _, value := range dataOf(o) {
			if isInRepository || isPEM(value) && !r.isWritten(value) {
				mask.MadeUp(value)
			}
		}
	}
}

// asText returns a binary value as its template has written it, which may be a hash without b64enc.
func asText(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	return base64.StdEncoding.EncodeToString([]byte(value))
}

// isPEM is true for the fixed certificates and keys that replaceRandom has put in place of random ones.
func isPEM(value string) bool { return strings.HasPrefix(value, "-----BEGIN ") }

func newReplacer(c *chart.Chart, values any) *replacer {
	r := &replacer{settings: map[string]string{}, dummies: map[string]string{}}
	texts := slices.Concat(textsOf(c), r.addSettings("", values), []string{randomPlaceholder})
	r.written = strings.ToLower(strings.Join(texts, "\n"))
	return r
}

func textsOf(c *chart.Chart) []string {
	texts := []string{fmt.Sprint(*c.Metadata)}
	for _, f := range slices.Concat(c.Templates, c.Files) {
		texts = append(texts, f.Name, string(f.Data))
	}
	for _, dependency := range c.Dependencies() {
		texts = append(texts, textsOf(dependency)...)
	}
	return texts
}

// addSettings returns the keys and texts within a value, and what those texts encode.
func (r *replacer) addSettings(key string, value any) (texts []string) {
	switch v := value.(type) {
	case common.Values:
		return r.addSettings(key, v.AsMap())
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			texts = append(append(texts, name), r.addSettings(name, v[name])...)
		}
	case []any:
		for _, item := range v {
			texts = append(texts, r.addSettings(key, item)...)
		}
	case string:
		r.settings[v] = key
		plain, _ := decode(v)
		return []string{v, plain}
	}
	return texts
}

func (r *replacer) isWritten(text string) bool {
	has := func(text string) bool { return strings.Contains(r.written, strings.ToLower(text)) }
	return has(strings.TrimSpace(text)) || has(base64.StdEncoding.EncodeToString([]byte(text)))
}

// addDummies chooses a dummy for each computed word of a text. It depends only on the place and the shape of that word.
func (r *replacer) addDummies(place, text string) {
	count := 0
	mapWords(text, func(w string) string {
		count++
		isNumber := !strings.ContainsFunc(w, unicode.IsLetter)
		if r.dummies[w] == "" && !isNumber && !r.isWritten(w) {
			digits := fmt.Sprintf("d%x", sha256.Sum256(fmt.Append(nil, place, count))) // the letter keeps it from being a number
			r.dummies[w] = strings.Repeat(digits, len(w)/len(digits)+1)[:len(w)]
			if w == strings.ToUpper(w) {
				r.dummies[w] = strings.ToUpper(r.dummies[w])
			}
		}
		return w
	})
}

// learnSettings has the values masked from which a template has put a credential together.
func (r *replacer) learnSettings(key, value string) {
	if !mask.IsCredentialName(key) {
		return
	}
	for _, text := range slices.Sorted(maps.Keys(r.settings)) {
		if strings.Contains(value, text) {
			mask.LearnSecret(map[string]any{"stringData": map[string]any{r.settings[text]: text}})
		}
	}
}

// replaceIn modifies and returns decoded JSON.
func (r *replacer) replaceIn(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = r.replaceIn(v[key])
		}
	case []any:
		for i := range v {
			v[i] = r.replaceIn(v[i])
		}
	case string:
		return mapWords(v, func(w string) string { return cmp.Or(r.dummies[w], w) })
	}
	return value
}

// mapWords applies change to each word of a text, also to those of a text in base64, such as the login of a registry.
func mapWords(text string, change func(string) string) string {
	var out strings.Builder
	done := 0
	for _, at := range encoded.FindAllStringIndex(text, -1) {
		if plain, isText := decode(text[at[0]:at[1]]); isText {
			out.WriteString(word.ReplaceAllStringFunc(text[done:at[0]], change))
			out.WriteString(base64.StdEncoding.EncodeToString([]byte(mapWords(plain, change))))
			done = at[1]
		}
	}
	return out.String() + word.ReplaceAllStringFunc(text[done:], change)
}

// decode returns the printable text that base64 encodes, if it is one.
func decode(text string) (_ string, isText bool) {
	plain, err := base64.StdEncoding.Strict().DecodeString(text)
	isControl := func(c rune) bool { return unicode.IsControl(c) && !unicode.IsSpace(c) }
	if err != nil || !utf8.Valid(plain) || strings.ContainsFunc(string(plain), isControl) {
		return "", false
	}
	return string(plain), true
}

// dataOf yields the keys of a Secret in order, with their decoded values.
func dataOf(secret map[string]any) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for _, field := range []string{"data", "stringData"} {
			data := jsonobj.Map(secret, field)
			for _, key := range slices.Sorted(maps.Keys(data)) {
				value, _ := data[key].(string)
				if plain, err := base64.StdEncoding.DecodeString(value); field == "data" && err == nil {
					value = string(plain)
				}
				if !yield(key, value) {
					return
				}
			}
		}
	}
}
