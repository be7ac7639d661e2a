package mask

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// File masks the content for a path. A YAML file is an input of later commands, and any other file is a report.
func File(path string, content []byte) []byte {
	switch {
	case isPrivate(path):
		return content
	case filepath.Ext(path) == ".yaml", filepath.Ext(path) == ".yml", filepath.Ext(path) == ".go":
		return []byte(editable(path, string(content)))
	}
	return []byte(Text(string(content)))
}

func isPrivate(path string) bool {
	mutex.Lock()
	defer mutex.Unlock()
	return known.private != "" && strings.HasPrefix(path, known.private+string(filepath.Separator))
}

// editable masks a file that the user may edit too. A value that the file has already stays, because it may be the user's
// only copy.
func editable(path, text string) string {
	earlier, _ := os.ReadFile(path) // most files are new
	mutex.Lock()
	defer mutex.Unlock()
	if !known.update() {
		return text
	}
	isKept := map[*secret]bool{}
	known.replace(string(earlier), func(s *secret, _ string) string {
		isKept[s] = true
		return ""
	})
	restorable := known.restorable(path)
	var out strings.Builder
	for line := range strings.Lines(text) {
		isReport := strings.HasPrefix(line, "#") || filepath.Ext(path) == ".go"
		out.WriteString(known.replace(line, func(s *secret, letters string) string {
			switch {
			case isKept[s]:
				return ""
			case isReport:
				return known.inReport(s, letters)
			}
			if standIn := restorable(s, letters); standIn != "" || known.mayKeep(path, s) {
				return standIn
			}
			return known.asVariable(s).standIn(letters)
		}))
	}
	return out.String()
}

// restorable replaces the secrets that Restore can put back into a file.
func (r *registry) restorable(path string) replacer {
	return func(s *secret, letters string) string {
		if s.Origin != fromCluster {
			return r.inReport(s, letters)
		}
		if word := r.origins.wordBeside(path, s); word != "" {
			return "masked" + letters + "-" + word + "-" + digest(s.Value)
		}
		return ""
	}
}

// mayKeep reports whether a saved scenario tells nothing new by holding a value. One that only the operator's pod has
// is a guess, or comes from the user's files.
func (r *registry) mayKeep(path string, s *secret) bool {
	if s.isAmong(r.madeUp) || !s.isAmong(r.ofSecrets) {
		return true
	}
	const gap = "\x00" // for a secret within the value, which gets its own stand-in
	rest := r.replace(s.Value, func(inner *secret, _ string) string {
		if inner == s || inner.IsOfLine { // one variable for the whole value is easier to set than one for each line
			return ""
		}
		return gap
	})
	isNew := func(piece string) bool { return len(piece) >= minInWord && !r.origins.have(path, piece) }
	if rest != s.Value && !slices.ContainsFunc(strings.Split(rest, gap), isNew) {
		return true
	}
	return r.origins.have(path, s.Value)
}

// valuePrefix begins a variable that gives a value of a Secret which no file has.
const valuePrefix = "VMREPLAY_VALUE_"

// asVariable returns a variable for a value that nothing else could restore. This process can still read the file whole.
func (r *registry) asVariable(s *secret) *secret {
	name := valuePrefix + strings.ToUpper(s.Name)
	variable := &secret{Value: s.Value, Origin: fromVariable, Name: name}
	for n := 2; cmp.Or(r.named[variable.standIn("")], s.Value) != s.Value; n++ {
		variable.Name = fmt.Sprint(name, "_", n)
	}
	r.named[variable.standIn("")] = s.Value
	return variable
}

// Record masks a record of a journal, which may be binary. ok is false if a secret would remain, or if RestoreRecord would
// not return the same bytes. The record must then be left out.
func Record(path string, record []byte) (_ []byte, ok bool) {
	masked, ok := RecordToSeal(path, record)
	return masked, ok && Text(string(masked)) == string(masked)
}

// RecordToSeal is Record for a caller that encrypts the result. It leaves in what nothing could restore, such as a password
// that the operator has generated.
func RecordToSeal(path string, record []byte) (_ []byte, ok bool) {
	mutex.Lock()
	defer mutex.Unlock()
	if !known.update() {
		return record, true
	}
	masked := known.replace(string(record), known.restorable(path))
	restored, missing := known.restore(path, masked, "")
	return []byte(masked), restored == string(record) && len(missing) == 0
}

// RestoreRecord undoes Record. ok is false if this command lacks a value.
func RestoreRecord(path string, record []byte) (_ []byte, ok bool) {
	mutex.Lock()
	defer mutex.Unlock()
	restored, missing := known.restore(path, string(record), "")
	return []byte(restored), len(missing) == 0
}

// Restore puts the masked values back into the content of a file. If this command lacks a value, its stand-in stays, and a
// warning says what to pass.
func Restore(path string, content []byte) []byte {
	return []byte(restoreOrWarn(path, string(content), ""))
}

// RestoreYAML is Restore for a parsed file. Unlike the text, the nodes can take a value that needs other quotes than the
// masked one did.
func RestoreYAML(path string, n *yaml.Node) {
	for _, child := range n.Content {
		RestoreYAML(path, child)
	}
	if n.Kind == yaml.ScalarNode {
		undone := map[yaml.Style]string{yaml.DoubleQuotedStyle: "JQ", yaml.SingleQuotedStyle: "Y"}
		n.Value = restoreOrWarn(path, n.Value, undone[n.Style])
	}
}

func restoreOrWarn(path, text, undone string) string {
	if !strings.Contains(text, "masked") && !mayEncodeStandIn(text, maxNesting) {
		return text
	}
	mutex.Lock()
	restored, missing := known.restore(path, text, undone)
	warnings := known.warnings
	missing = slices.DeleteFunc(missing, func(advice string) bool {
		isRepeated := known.warned[advice]
		known.warned[advice] = true
		return isRepeated
	})
	mutex.Unlock() // warnings is a Stream, which takes the lock too
	for _, advice := range missing {
		if warnings != nil {
			fmt.Fprintf(warnings, "warning: %q: %s\n", filepath.Base(path), advice)
		}
	}
	return restored
}

// HasStandIn reports whether a text lacks a value that Restore could not put back.
func HasStandIn(text string) bool { return standIn.MatchString(text) || strings.Contains(text, hidden) }

// Lacking returns, by path, what to do about each variable and flag that a restored file needs and this command lacks.
func Lacking() map[string][]string {
	mutex.Lock()
	defer mutex.Unlock()
	return maps.Clone(known.lacking)
}

// restore also returns advice for each missing value. undone lists the escapes of which a parser has undone the last.
func (r *registry) restore(path, text, undone string) (restored string, missing []string) {
	var within func(text string, nesting int) string
	within = func(text string, nesting int) string {
		if strings.Contains(text, "masked") {
			text = standIn.ReplaceAllStringFunc(text, func(match string) string {
				groups := standIn.FindStringSubmatch(match)
				value, advice := r.valueOf(path, "masked"+strings.TrimPrefix(match, "masked"+groups[1]), groups[2], groups[4])
				if value == "" {
					missing = append(missing, advice)
					r.noteLacking(path, origin(groups[4]), advice)
					return match
				}
				letters := groups[1]
				if last := len(letters) - 1; last >= 0 && nesting == maxNesting && strings.Contains(undone, letters[last:]) {
					letters = letters[:last]
				}
				return spell(value, letters)
			})
		}
		if nesting == 0 || !mayEncodeStandIn(text, nesting) {
			return text
		}
		return mapBase64(text, func(decoded string) string { return within(decoded, nesting-1) })
	}
	restored = within(text, maxNesting)
	return restored, missing
}

// noteLacking leaves out a value of the repository, whose stand-in serves as a dummy once that value has changed.
func (r *registry) noteLacking(path string, from origin, advice string) {
	isGiven := from == fromVariable || from == fromFlag
	if isGiven && !slices.Contains(r.lacking[path], advice) {
		r.lacking[path] = append(r.lacking[path], advice)
	}
}

// encodedMarks holds, for each number of encodings, the parts of the base64 of "masked" that no neighbour changes.
var encodedMarks = func() (marks [maxNesting + 1][]string) {
	marks[0] = []string{"masked"}
	for nesting := range maxNesting {
		for _, mark := range marks[nesting] {
			for offset := range 3 {
				whole := spell(strings.Repeat(" ", offset)+mark, "B")
				marks[nesting+1] = append(marks[nesting+1], whole[(offset*4+2)/3:(offset+len(mark))*4/3])
			}
		}
	}
	return marks
}()

// mayEncodeStandIn spares most files the decoding of each word.
func mayEncodeStandIn(text string, nesting int) bool {
	for _, marks := range encodedMarks[1 : nesting+1] {
		for _, mark := range marks {
			if strings.Contains(text, mark) {
				return true
			}
		}
	}
	return false
}

// valueOf returns the value of a stand-in without escapes, or else "" and what the user can do.
func (r *registry) valueOf(path, plain, name, source string) (value, advice string) {
	r.update()
	switch origin(source) {
	case fromVariable:
		if r.named[plain] == "" {
			r.learnVariable(name)
		}
		value = r.named[plain]
		if isPart := strings.Contains(plain, "."); !isPart {
			value = cmp.Or(value, os.Getenv(name)) // the present value may need no mask
		}
		return value, fmt.Sprintf("the value of %s is masked in this file; set that variable if the replay needs it", name)
	case fromFlag:
		if given := r.flags[plain]; r.named[plain] == "" && len(given) >= minMasked {
			r.add(&secret{Value: given, Origin: fromFlag, Name: name, IsCredential: true})
		}
		return cmp.Or(r.named[plain], r.flags[plain]), fmt.Sprintf("the value of the flag -%s is masked in this file; if the replay needs it, pass that flag again, or set %s",
			strings.ReplaceAll(name, "_", "-"), flagPrefix+strings.ToUpper(name))
	}
	value = r.origins.valuesBeside(path, name)[source]
	if value != "" {
		r.learn(secret{Value: value, Origin: fromCluster, Name: name, IsCredential: IsCredentialName(name)}, true)
	}
	return value, fmt.Sprintf("%s stands for a value that no file of the repository has any longer; write the value there if the replay needs it", plain)
}
