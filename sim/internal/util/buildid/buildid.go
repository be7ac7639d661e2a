// Package buildid identifies the content of an executable, usually without reading all of it.
package buildid

import (
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"io"
	"os"
)

// Outside ELF, the linker writes the build ID between two marks, within the first headerSize bytes.
const (
	headerSize = 32 << 10
	startMark  = "\xff Go build ID: \""
	endMark    = "\"\n \xff"
)

// Hash returns an abbreviated hash of an executable. Hashing all of a large program takes up to a second, so the last part
// of its build ID stands for the file. The go command derives that part from the content of the executable.
func Hash(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	var content io.Reader = file
	if id := read(file); bytes.Count(id, []byte("/")) == 3 { // an ID from -buildid has no parts
		content = bytes.NewReader(id[bytes.LastIndexByte(id, '/'):])
	}
	hash := sha256.New()
	_, err = io.Copy(hash, content)
	return fmt.Sprintf("%.12x", hash.Sum(nil)), err
}

// read returns a text that ends with the build ID, or nil if there is none.
func read(file io.ReaderAt) []byte {
	if program, err := elf.NewFile(file); err == nil {
		section := program.Section(".note.go.buildid")
		if section == nil {
			return nil
		}
		note, _ := section.Data() // without the note, the whole file counts
		return note
	}
	header := make([]byte, headerSize)
	n, _ := file.ReadAt(header, 0) // the file may be shorter
	_, rest, _ := bytes.Cut(header[:n], []byte(startMark))
	if id, _, found := bytes.Cut(rest, []byte(endMark)); found {
		return id
	}
	return nil
}
