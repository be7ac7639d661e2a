package tree

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestKeyCoversTheCCompiler(t *testing.T) {
	c := tiny(t)
	keys := func() (key, fingerprint string) {
		s := open(t, c)
		fingerprint, err := s.Fingerprint()
		if err != nil {
			t.Fatal(err)
		}
		return s.builder.key, fingerprint
	}
	key, fingerprint := keys()
	for _, name := range []string{"CGO_CPPFLAGS", "CGO_CXXFLAGS", "CGO_FFLAGS", "CXX", "FC", "CC"} {
		t.Setenv(name, "cc -DOTHER")
		before := key
		var now string
		if key, now = keys(); key == before || now != fingerprint {
			t.Errorf("another %s must change the cache key, and not the fingerprint", name)
		}
	}
}

func TestKeyCoversTheInstrumenter(t *testing.T) {
	const operator = "../internal/operator/"
	if builderDigest() != codeDigest(os.DirFS("."), os.DirFS(operator+"fakes"), os.DirFS(operator+"source")) {
		t.Error("the digest is not that of the instrumenter's packages")
	}
	c, original := tiny(t), builderDigest
	defer func() { builderDigest = original }()
	keyWith := func(code, test string) string {
		builderDigest = func() string {
			return codeDigest(fstest.MapFS{"a.go": {Data: []byte(code)}, "a_test.go": {Data: []byte(test)}})
		}
		return open(t, c).builder.key
	}
	if key := keyWith("a", "a"); key == keyWith("b", "a") || key != keyWith("a", "b") {
		t.Error("the key must change with the code, and not with its tests")
	}
}
