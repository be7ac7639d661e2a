package placeholders

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
)

var (
	// templatedName matches a manifest whose object name contains a ${VARIABLE}.
	templatedName = regexp.MustCompile(`(?m)^  name:\s*['"]?[\w.-]*\$\{`)
	// templatedKind matches a CRD whose kind is a ${VARIABLE}: a script generates several CRDs from
	// it.
	templatedKind    = regexp.MustCompile(`(?ms)^kind:\s*CustomResourceDefinition\b.*?^    kind:\s*['"]?[\w.-]*\$\{`)
	shellPlaceholder = regexp.MustCompile(`\$\{(\w+)(?::?[=-]([^}]*))?\}`)
)

// typicalValues are plausible values for variables, by the suffix of the name.
var typicalValues = []struct{ ending, value string }{
	{"NAMESPACE", "default"}, {"COUNT", "1"}, {"REPLICAS", "1"}, {"PORT", "6443"}, {"VERSION", "v1.34.0"},
	{"HOST", "10.0.0.1"}, {"ADDRESS", "10.0.0.1"}, {"IP", "10.0.0.1"}, {"CIDR", "10.244.0.0/16"}, {"UUID", "6ba7b810-9dad-41d1-80b4-00c04fd430c8"}, {"DOMAIN", "cluster.local"},
}

// ForVariable returns a plausible value for a variable or chart value of that name, or "".
func ForVariable(name string) string {
	for _, typical := range typicalValues {
		if strings.HasSuffix(strings.ToUpper(name), typical.ending) {
			return typical.value
		}
	}
	return ""
}

// SubstituteVariables fills in a manifest template as envsubst does; some projects have no other
// samples. A manifest whose object names have no variables stays unchanged, because its variables
// may belong to an embedded script. A template for several CRDs yields nil.
func SubstituteVariables(text []byte) []byte {
	switch {
	case !bytes.Contains(text, []byte("${")): // fast path
		return text
	case templatedKind.Match(text):
		return nil
	case !templatedName.Match(text):
		return text
	}
	return shellPlaceholder.ReplaceAllFunc(text, func(found []byte) []byte {
		parts := shellPlaceholder.FindSubmatch(found)
		name, value := string(parts[1]), string(bytes.TrimSpace(parts[2]))
		return []byte(cmp.Or(value, ForVariable(name), "name")) // "name" is a valid object name and valid base64
	})
}
