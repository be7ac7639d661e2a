package apiserver

import (
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const gaugeDefinition = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"gauges.example.com"},
"spec":{"group":"example.com","scope":"Cluster","names":{"kind":"Gauge","plural":"gauges"},
"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
	"text":{"type":"string"},
	"list":{"type":"array","maxItems":1,"items":{"type":"object","required":["a","b"],"properties":{
		"a":{"type":"string","pattern":"^x$"},"b":{"type":"integer","default":1}}}},
	"map":{"type":"object","maxProperties":1,"additionalProperties":{"type":"integer","minimum":1}},
	"either":{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}},"oneOf":[{"required":["a"]},{"required":["b"]}]}
}}}}]}}`

func TestEveryLevelOfASchemaIsValidatedEachTime(t *testing.T) {
	s, _ := newTestServer(t)
	if _, err := s.Create(decodedBody(t, gaugeDefinition)); err != nil {
		t.Fatal(err)
	}
	cases := []struct {
		field string
		valid bool
	}{
		{`"text":"y"`, true}, {`"text":1`, false},
		{`"list":[{"a":"x"}]`, true}, {`"list":[{"a":"y"}]`, false}, {`"list":[{}]`, false}, {`"list":[null]`, false},
		{`"list":[{"a":"x"},{"a":"x"}]`, false}, {`"list":{}`, false},
		{`"map":{"a":1}`, true}, {`"map":{"a":0}`, false}, {`"map":{"a":1,"b":1}`, false},
		{`"either":{"a":"x"}`, true}, {`"either":{"a":"x","b":"x"}`, false},
	}
	for i := range 2 * len(cases) {
		c := cases[i%len(cases)]
		_, err := s.Create(decodedBody(t, fmt.Sprintf(`{"apiVersion":"example.com/v1","kind":"Gauge","metadata":{"name":"g%d"},%s}`, i, c.field)))
		if c.valid && err != nil || !c.valid && !apierrors.IsInvalid(err) {
			t.Errorf("%s: want valid=%v, got %v", c.field, c.valid, err)
		}
	}
}
