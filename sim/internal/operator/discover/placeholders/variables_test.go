package placeholders

import "testing"

func TestSubstituteVariables(t *testing.T) {
	const template, filled = "metadata:\n  name: ${APP}\n", "metadata:\n  name: name\n"
	for name, c := range map[string]struct{ text, want string }{
		"a typical value":             {template + "port: ${API_PORT}", filled + "port: 6443"},
		"a default comes first":       {template + "port: ${API_PORT:-8080}", filled + "port: 8080"},
		"a default without a colon":   {template + "size: ${REPLICAS=3}", filled + "size: 3"},
		"an empty default":            {template + "size: ${REPLICAS:-}", filled + "size: 1"},
		"a script in a plain object":  {filled + "run: echo ${HOST}", filled + "run: echo ${HOST}"},
		"a template for several CRDs": {"kind: CustomResourceDefinition\nspec:\n  names:\n    kind: ${KIND}", ""},
	} {
		if got := string(SubstituteVariables([]byte(c.text))); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
