package racegate

import "testing"

func TestOnlyATypeWithJSONTagsIsASchema(t *testing.T) {
	for field, isSchema := range map[string]bool{"Size int `json:\"size\"`": true, "Size int `env:\"SIZE\"`": false, "Size int": false} {
		words := schemaOf([]byte("package p\n\ntype Spec struct {\n" + field + "\n}\n"))
		if (words != nil) != isSchema {
			t.Errorf("%s: got the schema %q, want one: %v", field, words, isSchema)
		}
	}
}
