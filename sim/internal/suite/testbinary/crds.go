package testbinary

import (
	"crypto/sha256"
	"reflect"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// decodeHook wraps the call in which envtest decodes a YAML document into a pointer to a CRD.
//
//go:linkname decodeHook sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayDecode
var decodeHook func(document []byte, crd any, decode func() error) error

// crdsAsProtobuf makes envtest install CRDs as protobuf. That pays only in a search, whose runs share the API server's
// conversions.
//
//go:linkname crdsAsProtobuf sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayCRDsAsProtobuf
var crdsAsProtobuf bool

// A documentHash identifies the YAML of a CRD.
type documentHash [sha256.Size]byte

// A crdCache holds decoded CRDs by the hash of their YAML. A suite with an Environment for each test would otherwise spend
// much of its time on decoding the same files.
type crdCache map[documentHash]reflect.Value

// decode asks the folder for a document that the cache lacks.
func (c crdCache) decode(folder crdFolder, document []byte, crd any, decode func() error) error {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	key := sha256.Sum256(document)
	if known, ok := c[key]; ok {
		reflect.ValueOf(crd).Elem().Set(deepCopy(known).Elem())
		return nil
	}
	var err error
	patched.AsSuite(func() { err = folder.decode(key, crd, decode) })
	if err == nil {
		c[key] = deepCopy(reflect.ValueOf(crd))
	}
	return err
}

func deepCopy(object reflect.Value) reflect.Value {
	return object.MethodByName("DeepCopyObject").Call(nil)[0].Elem()
}
