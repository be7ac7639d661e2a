package testbinary

import (
	"errors"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
)

// A fakeCRD has the methods and fields of a CustomResourceDefinition that the caches use.
type fakeCRD struct {
	Kind, APIVersion string
	Names            []string
}

func (c *fakeCRD) Reset()                   { *c = fakeCRD{} }
func (c *fakeCRD) Marshal() ([]byte, error) { return []byte(strings.Join(c.Names, " ")), nil }

func (c *fakeCRD) Unmarshal(encoded []byte) error {
	c.Names = strings.Fields(string(encoded))
	return nil
}

func (c *fakeCRD) DeepCopyObject() any {
	return &fakeCRD{c.Kind, c.APIVersion, append([]string(nil), c.Names...)}
}

func TestACachedCRDEqualsADecodedOne(t *testing.T) {
	hooktest.NewFakeRuntime()
	folder := crdFolder(t.TempDir())
	decodes := 0
	read := func(cache crdCache, document string) *fakeCRD {
		crd := new(fakeCRD)
		err := cache.decode(folder, []byte(document), crd, func() error {
			decodes++
			*crd = fakeCRD{crdKind, crdVersion, strings.Fields(document)}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return crd
	}
	want := &fakeCRD{crdKind, crdVersion, []string{"pass", "passes"}}
	cache := crdCache{}
	for _, from := range []crdCache{cache, cache, cache, {}} { // the last is that of another run
		crd := read(from, "pass passes")
		hooktest.ExpectEqual(t, "CRD", crd, want)
		crd.Names[0] = "edited by the suite"
	}
	hooktest.ExpectEqual(t, "decodes", decodes, 1)
	hooktest.ExpectEqual(t, "an edited file", read(cache, "pass").Names, []string{"pass"})
}

func TestAnErrorOfACRDIsNotCached(t *testing.T) {
	hooktest.NewFakeRuntime()
	cache, folder, broken := crdCache{}, crdFolder(t.TempDir()), errors.New("broken")
	for range 2 {
		if err := cache.decode(folder, nil, new(fakeCRD), func() error { return broken }); !errors.Is(err, broken) {
			t.Errorf("want the decoder's error, got %v", err)
		}
	}
}
