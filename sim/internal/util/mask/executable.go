package mask

import (
	"debug/elf"
	"io"
	"os"
	"slices"
)

// maxCompiled is the length above which no value is looked for in an executable.
const maxCompiled = 256

// chunkSize bounds the memory for reading an executable.
const chunkSize = 1 << 20

// functionNames is the largest section with text. It has the names of functions and of their files.
const functionNames = ".gopclntab"

// mayBeCompiled leaves out numbers, because tables of digits are in every executable.
func mayBeCompiled(value string) bool {
	return len(value) >= minMasked && len(value) <= maxCompiled && !number.MatchString(value)
}

// compiledAmong reports for each value whether an executable has it in its constants, or in the names of its types, functions
// and files. It reads the file once for all values. A file that cannot be read has none, so that they are masked.
func compiledAmong(path string, values []string, skippedSections ...string) map[string]bool {
	isCompiled := map[string]bool{}
	var wanted finder
	for _, value := range values {
		isCompiled[value] = false
		wanted.add(value)
	}
	file, err := os.Open(path)
	if err != nil {
		return isCompiled
	}
	defer file.Close()
	chunk := make([]byte, chunkSize+maxCompiled)
	for _, section := range textSections(file, skippedSections) {
		for offset := int64(0); ; offset += chunkSize {
			n, err := section.ReadAt(chunk, offset)
			markFound(string(chunk[:n]), &wanted, isCompiled)
			if err != nil {
				break
			}
		}
	}
	return isCompiled
}

// markFound sets the entries of isFound whose keys a text has.
func markFound(text string, wanted *finder, isFound map[string]bool) {
	for i := 0; i+minMasked <= len(text); i++ {
		if !wanted.mayBeginAt(text, i) {
			continue
		}
		for candidate := range wanted.candidatesAt(text, i) {
			if isEarlier, isWanted := isFound[candidate]; isWanted && !isEarlier {
				isFound[candidate] = true
			}
		}
	}
}

// textSections leaves out the machine code and the debug information of Linux, which are most of an executable.
func textSections(file *os.File, skipped []string) (sections []io.ReaderAt) {
	parsed, err := elf.NewFile(file)
	if err != nil {
		return []io.ReaderAt{file}
	}
	for _, s := range parsed.Sections {
		isData := s.Type == elf.SHT_PROGBITS && s.Flags&elf.SHF_ALLOC != 0 && s.Flags&elf.SHF_EXECINSTR == 0
		if isData && !slices.Contains(skipped, s.Name) {
			sections = append(sections, s.ReaderAt)
		}
	}
	return sections
}
