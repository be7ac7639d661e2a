package discover

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
)

var (
	// nameless is an object whose name is left to who fills in a template.
	templatedName = regexp.MustCompile(`(?m)^  name:\s*['"]?[\w.-]*\$\{`)
	// unknownKind is a definition that a script makes several kinds of.
	templatedKind    = regexp.MustCompile(`(?ms)^kind:\s*CustomResourceDefinition\b.*?^    kind:\s*['"]?[\w.-]*\$\{`)
	shellPlaceholder = regexp.MustCompile(`\$\{(\w+)(?::?[=-]([^}]*))?\}`)
)

// usualValues are what a variable may stand for, by the end of its name.
var typicalValues = []struct{ ending, value string }{
	{"NAMESPACE", "default"}, {"COUNT", "1"}, {"REPLICAS", "1"}, {"PORT", "6443"}, {"VERSION", "v1.34.0"},
	{"HOST", "10.0.0.1"}, {"ADDRESS", "10.0.0.1"}, {"IP", "10.0.0.1"}, {"CIDR", "10.244.0.0/16"}, {"UUID", "6ba7b810-9dad-41d1-80b4-00c04fd430c8"}, {"DOMAIN", "cluster.local"},
}

// usualValue is what a variable or a chart's value may stand for, or "".
func typicalValue(name string) string {
	for _, usual := range typicalValues {
		if strings.HasSuffix(strings.ToUpper(name), usual.ending) {
			return usual.value
		}
	}
	return ""
}

// filledIn fills in a template as envsubst does: some projects show their kinds in nothing else.
// What is no template keeps its variables, which may be those of a script.
func substituteVariables(text []byte) []byte {
	switch {
	case !bytes.Contains(text, []byte("${")): // which is quick to see
		return text
	case templatedKind.Match(text):
		return nil
	case !templatedName.Match(text):
		return text
	}
	return shellPlaceholder.ReplaceAllFunc(text, func(found []byte) []byte {
		parts := shellPlaceholder.FindSubmatch(found)
		name, value := string(parts[1]), string(bytes.TrimSpace(parts[2]))
		return []byte(cmp.Or(value, typicalValue(name), "name")) // which a name may be, and the text of a Secret
	})
}
