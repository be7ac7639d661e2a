package mask

import (
	"iter"
	"maps"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// This file decides which values stay readable although they come from a Secret or a variable.

// hidesNothing reports whether the value needs no mask even after its name.
func (s *secret) hidesNothing() bool {
	if len(s.Value) < minMasked || IsHarmless(s.Value) || isSmallAmount(s.Value) || isDate(s.Value) || isOfMachine(s.Value) {
		return true
	}
	isCertificate := strings.HasPrefix(s.Value, "-----BEGIN CERTIFICATE") && !strings.Contains(s.Value, "PRIVATE KEY")
	if isCertificate || HasStandIn(s.Value) {
		return true
	}
	return s.Origin != fromCluster && exists(s.Value)
}

// maxSmallDigits is the number of digits of a port.
const maxSmallDigits = 5

// amount matches a number, a version, and a duration or quantity with its units.
var amount = regexp.MustCompile(`^[v-]?([0-9][0-9.]*(ns|us|µs|ms|[smhk%]|[KMGTPE]i?)?)+$`)

var (
	digits  = regexp.MustCompile(`[0-9]+`)
	letters = regexp.MustCompile(`^[A-Za-z]+$`)
)

// isSmallAmount reports whether a value is an amount with few digits, such as 8443, 1.37.2, 500ms or 1000000. Stored files
// have such values for reasons of their own.
func isSmallAmount(value string) bool {
	if !amount.MatchString(value) {
		return false
	}
	all := strings.Join(digits.FindAllString(value, -1), "")
	isRound := len(strings.TrimRight(all, "0")) <= 2
	return len(all) <= maxSmallDigits || isRound
}

// isDate reports whether a value is a day or a time, as the BUILD_DATE of a Makefile is. A run usually starts on that day too.
func isDate(value string) bool {
	return slices.ContainsFunc([]string{time.DateOnly, time.RFC3339}, func(layout string) bool {
		_, err := time.Parse(layout, value)
		return err == nil
	})
}

// isOfMachine reports whether a value is a path or a loopback address, or a URL that has nothing else. Only the top folder of
// a path must exist, because a test removes its temporary files, and a pod has other files.
func isOfMachine(value string) bool {
	if scheme, rest, isURL := strings.Cut(value, "://"); isURL && !strings.Contains(scheme, "/") {
		value = rest
	}
	if strings.ContainsAny(value, " \n?") {
		return false
	}
	if below, isAbsolute := strings.CutPrefix(value, "/"); isAbsolute {
		top, _, _ := strings.Cut(below, "/")
		return top != "" && exists("/"+top)
	}
	host := strings.TrimSuffix(value, "/")
	if name, port, err := net.SplitHostPort(host); err == nil && isSmallAmount(port) {
		host = name
	}
	address, err := netip.ParseAddr(host)
	isLoopback := err == nil && address.IsLoopback()
	return isLoopback || host == "localhost" || host == ""
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// wordsOf yields the parts of a name that are long enough for a mask, and short enough to equal a value by chance.
func wordsOf(name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word := range strings.FieldsFuncSeq(name, func(c rune) bool { return strings.ContainsRune("-_.:", c) }) {
			isShort := len(word) >= minMasked && len(word) < minUnique
			if isShort && !yield(word) {
				return
			}
		}
	}
}

// A vocabulary holds what is known about the values that a report may have for reasons of its own.
type vocabulary struct {
	// isOwn says whether vmreplay's executable has a value. It covers the first done secrets of the index.
	isOwn map[string]bool
	done  int
	// isOrdinary holds the results of registry.isOrdinary.
	isOrdinary map[string]bool
}

// isOrdinary reports whether a text may have a value that has nothing to do with the secret. vmreplay's executable has all words
// of the reports and of Kubernetes, such as "failed" or "IfNotPresent". To mask one would damage a file, and its context
// would tell the value.
func (r *registry) isOrdinary(s *secret) bool {
	if s.IsCredential && len(s.Value) >= minInBinary && digits.MatchString(s.Value) {
		return false // no report has "abc123", although a library may have it as an example
	}
	v := &r.words
	if v.isOrdinary == nil {
		v.isOrdinary = map[string]bool{}
		v.isOwn = map[string]bool{}
	}
	if isOrdinary, isKnown := v.isOrdinary[s.Value]; isKnown {
		return isOrdinary
	}
	if _, isKnown := v.isOwn[s.Value]; !isKnown && mayBeOwn(s.Value) {
		v.lookUp(r.index.pending)
	}
	v.isOrdinary[s.Value] = v.isOwn[s.Value]
	if !v.isOwn[s.Value] && mayBeCompiled(s.Value) {
		v.isOrdinary[s.Value] = r.origins.namesCode(s.Value)
	}
	return v.isOrdinary[s.Value]
}

// mayBeOwn spares most keys and tokens the look into the executable. The executable of a Go test also has the user's
// constants, so only a word counts there.
func mayBeOwn(value string) bool {
	if testing.Testing() {
		isWord := len(value) < minUnique && letters.MatchString(value)
		isShort := isWord || len(value) < minInBinary
		return mayBeCompiled(value) && isShort
	}
	return mayBeCompiled(value) && !isLikeToken(value)
}

// isLikeToken reports whether a text is long and has a digit, as most tokens do and few words or names of fields.
func isLikeToken(text string) bool {
	return len(text) >= minUnique && digits.MatchString(text)
}

// lookUp completes isOwn. secrets holds all secrets in the order in which they were learned.
func (v *vocabulary) lookUp(secrets []*secret) {
	var values []string
	for _, s := range secrets[v.done:] {
		if mayBeOwn(s.Value) {
			values = append(values, s.Value)
		}
	}
	v.done = len(secrets)
	self, _ := os.Executable() // without it, every value is masked
	maps.Copy(v.isOwn, compiledAmong(self, values, functionNames))
}
