package schemacache

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

func TestCachedSchemaEqualsTheParsedOne(t *testing.T) {
	t.Cleanup(func() { Dir = "" })
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	want, err := anyValue(applyconfigurations.NewTypeConverter(scheme.Scheme))
	check(err)
	expect := func(state string, wantParsed bool) {
		t.Helper()
		parsed := false
		got, err := anyValue(TypeConverter(scheme.Scheme, func(s *runtime.Scheme) managedfields.TypeConverter {
			parsed = true
			return applyconfigurations.NewTypeConverter(s)
		}))
		check(err)
		if parsed != wantParsed {
			t.Errorf("%s: parsed is %v, want %v", state, parsed, wantParsed)
		}
		// Schema.Equals compares some pointers by address, so no copy would be equal. A Map's private fields are an index.
		if diff := cmp.Diff(want.Schema().Types, got.Schema().Types, cmpopts.IgnoreUnexported(schema.Map{})); diff != "" {
			t.Errorf("%s: the schema differs from that of client-go:\n%s", state, diff)
		}
	}
	expect("no cache", true)
	Dir = filepath.Join(t.TempDir(), "cache")
	path, err := cacheFile()
	check(err)
	expect("no folder", true)
	check(os.Mkdir(Dir, 0o700))
	expect("no file", true)
	expect("saved", false)
	check(os.Truncate(path, 5000))
	expect("truncated", true)
	expect("saved again", false)
}
