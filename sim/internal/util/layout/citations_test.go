package layout

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// repository is the source tree that is searched for references to documents.
var repository = os.DirFS(simDir + "/..")

var (
	// citation matches a document name followed by a heading anchor. A link within a document may
	// omit the name.
	citation = regexp.MustCompile(`([\w./:-]*\.md)?#([a-z][\w-]*)`)
	// mention matches a comment that names a whole document.
	mention = regexp.MustCompile(`(?m)^\s*(?://|#) .*?\b([\w-]+\.md)\b`)
	link    = regexp.MustCompile(`\]\([^)]*\)`)
)

// TestCitations checks that every document and heading cited in a comment or linked from a document
// exists. Comments refer to a document by its base name.
func TestCitations(t *testing.T) {
	documents, citing := files(t)
	anchors := anchors{}
	for name, text := range documents {
		anchors[name] = anchorsOf(text)
	}
	cited := 0
	for file, text := range citing {
		// Only a line that names a document can match, and the patterns are slow.
		text = strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return !strings.Contains(line, ".md") }), "\n")
		for _, m := range mention.FindAllStringSubmatch(text, -1) {
			anchors.check(t, file, m[1], "")
		}
		for _, c := range citation.FindAllStringSubmatch(text, -1) {
			if c[1] != "" && !strings.Contains(c[1], "://") {
				cited++
				anchors.check(t, file, path.Base(c[1]), c[2])
			}
		}
	}
	if cited == 0 {
		t.Error("no file cites a document: does the pattern still match?")
	}
	for name, text := range documents {
		for _, l := range link.FindAllString(text, -1) {
			switch c := citation.FindStringSubmatch(l); {
			case c == nil || strings.Contains(l, "://"):
			case c[1] == "":
				anchors.check(t, name, name, c[2])
			default:
				anchors.check(t, name, path.Base(c[1]), c[2])
			}
		}
	}
}

// files returns the text of all documents, by base name, and of all files that may cite them.
func files(t *testing.T) (documents, citing map[string]string) {
	t.Helper()
	documents, citing = map[string]string{}, map[string]string{}
	err := fs.WalkDir(repository, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if file != "." && strings.HasPrefix(d.Name(), ".") || d.Name() == "node_modules" || d.Name() == "testdata" {
				return fs.SkipDir
			}
			return nil
		}
		if file == "docs/links_test.go" { // it tests the link checker with pages that do not exist
			return nil
		}
		into, key := citing, file
		switch path.Ext(file) {
		case ".go", ".yaml":
		case ".md":
			into, key = documents, d.Name()
		default:
			return nil
		}
		text, err := fs.ReadFile(repository, file)
		into[key] += string(text) // a citation may mean any document with this base name
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return documents, citing
}

// anchors maps each document to its heading anchors.
type anchors map[string][]string

// check fails the test if the document or the heading does not exist.
func (a anchors) check(t *testing.T, where, document, anchor string) {
	t.Helper()
	known, ok := a[document]
	switch {
	case !ok:
		t.Errorf("%s cites %s: there is no such document; there are %s", where, document, strings.Join(slices.Sorted(maps.Keys(a)), ", "))
	case anchor != "" && !slices.Contains(known, anchor):
		t.Errorf("%s cites %s#%s: there is no such heading; there are %s", where, document, anchor, strings.Join(known, ", "))
	}
}

// anchorsOf returns the anchors that GitHub generates for a document's headings.
func anchorsOf(document string) (all []string) {
	for line := range strings.Lines(document) {
		marks, title, _ := strings.Cut(line, " ")
		if marks == "" || strings.Trim(marks, "#") != "" {
			continue
		}
		all = append(all, strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case r == '-' || r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r):
				return unicode.ToLower(r)
			}
			return -1
		}, strings.TrimSpace(title)))
	}
	return all
}
