package mask

import (
	"regexp"
	"strconv"
	"strings"
)

// hidden stands for a secret that nothing has to restore.
const hidden = "masked-secret"

// standIn matches the other stand-ins. Its groups are the escapes, the name, the number of a part, and the origin or digest.
var standIn = regexp.MustCompile(`masked([A-Z]*)-(\w+)(?:\.(\d+))?-(variable|flag|[0-9a-f]{8})`)

var notInName = regexp.MustCompile(`\W`)

// standIn returns what replaces a secret in a report.
func (s *secret) standIn(letters string) string {
	if s.Origin == fromCluster {
		return hidden
	}
	name := notInName.ReplaceAllString(s.Name, "_")
	if s.Origin == fromFlag {
		name = strings.ToLower(name)
	}
	if s.Part > 0 {
		name += "." + strconv.Itoa(s.Part)
	}
	return "masked" + letters + "-" + name + "-" + string(s.Origin)
}

// Text masks the text of a report.
func Text(text string) string {
	mutex.Lock()
	defer mutex.Unlock()
	if !known.update() {
		return text
	}
	return known.replaceCut(known.replace(text, known.inReport))
}

// inReport does not name a flag that has had another value too, because Restore would return the first one.
func (r *registry) inReport(s *secret, letters string) string {
	if r.named[s.standIn("")] != s.Value {
		return hidden
	}
	return s.standIn(letters)
}

// Foreign is Text for the words of an operator or a test, before a message quotes them. Such a text has no format to keep,
// so Foreign also masks the ordinary values of credentials, and what the text itself marks as a credential.
func Foreign(text string) string {
	text = ReplaceCredentials(Text(text), func(value string) string {
		if standIn.MatchString(value) {
			return value
		}
		return hidden
	})
	mutex.Lock()
	defer mutex.Unlock()
	return wholeWord.ReplaceAllStringFunc(text, func(w string) string {
		if s := known.secrets[w]; s != nil && s.IsCredential && !known.isPublic(s) {
			return known.inReport(s, "")
		}
		return w
	})
}

var wholeWord = regexp.MustCompile(`[\w-]+`)

// WithoutStandIns makes the stand-ins in a stranger's text plain words, so that Restore puts no value of the user's there.
func WithoutStandIns(text string) string {
	if !strings.Contains(text, "masked") {
		return text
	}
	return standIn.ReplaceAllString(text, hidden)
}
