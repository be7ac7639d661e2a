package testbinary

import (
	"fmt"
	"iter"
	"reflect"
	"syscall"
)

// A crdFolder holds decoded CRDs as protobuf, for all runs of a search. Decoding their YAML is often a third of the run of one
// spec. The folder is accessed by system calls, because package os would give a run private copies.
type crdFolder string

// A message is a pointer to a CRD.
type message interface {
	Reset()
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

const crdKind, crdVersion = "CustomResourceDefinition", "apiextensions.k8s.io/v1"

// decode has a goroutine of its own, so that the caller's random choices do not depend on what the folder holds.
func (dir crdFolder) decode(document documentHash, crd any, decode func() error) error {
	m, ok := crd.(message)
	if !ok || dir == "" {
		return decode()
	}
	done := make(chan error)
	go func() { done <- loadCRD(fmt.Sprintf("%s/%x.crd", dir, document), m, decode) }()
	return <-done
}

// onOwnGoroutine calls f on a coroutine. Unlike a wait for a channel, that lets no other goroutine run meanwhile.
func onOwnGoroutine(f func() error) error {
	next, stop := iter.Pull(func(yield func(error) bool) { yield(f()) })
	defer stop()
	err, _ := next()
	return err
}

func loadCRD(path string, crd message, decode func() error) error {
	fields := reflect.ValueOf(crd).Elem()
	kind, version := fields.FieldByName("Kind"), fields.FieldByName("APIVersion") // protobuf has neither
	encoded := readWhole(path)
	if encoded == nil {
		// The loops of these steps would otherwise change the seeds of the maps that Unmarshal makes.
		err := onOwnGoroutine(func() error {
			err := decode()
			if err == nil && kind.String() == crdKind && version.String() == crdVersion {
				encoded, err = crd.Marshal()
			}
			return err
		})
		if err != nil || encoded == nil {
			return err
		}
		writeWhole(path, encoded)
	}
	crd.Reset()
	kind.SetString(crdKind)
	version.SetString(crdVersion)
	return crd.Unmarshal(encoded)
}

// readWhole returns nil on any failure.
func readWhole(path string) []byte {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = syscall.Close(fd) }()
	var info syscall.Stat_t
	if syscall.Fstat(fd, &info) != nil {
		return nil
	}
	content := make([]byte, info.Size)
	if n, _ := syscall.Read(fd, content); n != len(content) {
		return nil
	}
	return content
}

// writeWhole writes a file completely or not at all. Of several runs that try, the first one does.
func writeWhole(path string, content []byte) {
	fd, err := syscall.Open(path+".new", syscall.O_WRONLY|syscall.O_CREAT|syscall.O_EXCL|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return
	}
	if n, _ := syscall.Write(fd, content); syscall.Close(fd) == nil && n == len(content) {
		_ = syscall.Rename(path+".new", path) // without the file, a later run decodes the YAML again
	}
}
