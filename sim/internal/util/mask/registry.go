package mask

import (
	"io"
	"sync"
)

// maxNames bounds the memory for the names of objects, of which each run of a search may generate new ones.
const maxNames = 1 << 17

// ownValues are values that vmreplay itself writes, into its files or into the Secrets that it generates.
var ownValues = []string{"vmreplay", "v1alpha1", "vmreplay/v1alpha1", "changed", `{"auths":{}}`}

// A registry holds what a process knows.
type registry struct {
	// secrets are by value.
	secrets map[string]*secret
	// named holds the values of variables and flags, by stand-in.
	named map[string]string
	// seen spares a Secret that every run writes again the regular expressions.
	seen map[secret]bool
	// public holds the values that hide nothing although a Secret may hold them.
	public map[string]bool
	// nameWords holds the words in the names of objects.
	nameWords map[string]bool
	// ofSecrets holds the whole values of Secrets, and madeUp those that only reports mask.
	ofSecrets, madeUp map[string]bool
	// flags holds the values of all flags of the command, by stand-in. A saved file may name one that looks like no credential.
	flags map[string]string
	// lacking holds, by path, what to do about each variable and flag that a file needs and the command lacks.
	lacking map[string][]string
	// listed holds the variables that an operator takes from the shell.
	listed map[string]bool
	// lookups is the argument of FollowVariables.
	lookups func() []string

	index    index
	words    vocabulary
	programs programTexts
	origins  repositories
	shared   *sharedFile
	// private is the command's temporary folder, or "".
	private string
	// warnings is nil in a process that another process of vmreplay has started.
	warnings io.Writer
	warned   map[string]bool
}

// mutex guards known.
var (
	mutex sync.Mutex
	known = newRegistry()
)

func newRegistry() *registry {
	r := &registry{
		secrets: map[string]*secret{}, named: map[string]string{}, seen: map[secret]bool{}, nameWords: map[string]bool{},
		public: map[string]bool{}, listed: map[string]bool{}, warned: map[string]bool{},
		flags: map[string]string{}, lacking: map[string][]string{}, ofSecrets: map[string]bool{}, madeUp: map[string]bool{},
	}
	for _, value := range ownValues {
		r.public[value] = true
	}
	return r
}

// learn adds a value and its parts. Without isWhole, it adds only the credentials in the value.
func (r *registry) learn(s secret, isWhole bool) {
	if r.seen[s] {
		return
	}
	r.seen[s] = isWhole
	r.noteWordOfName(&s)
	if r.isPublic(&s) {
		if isWhole && !s.hidesNothing() { // another process may know the value and not the name
			r.shared.put(sharedEntry{Public: s.Value})
		}
		return
	}
	for _, one := range s.withParts(isWhole) {
		if !r.add(one) {
			continue
		}
		r.noteWordOfName(one)
		if one.IsOfLine && r.isPublic(one) { // as for the whole value
			r.shared.put(sharedEntry{Public: one.Value})
		}
		r.shared.put(sharedEntry{Secret: one})
	}
}

// noteWordOfName makes a value public if the name of an object has it as a word, unless it is a credential.
func (r *registry) noteWordOfName(s *secret) {
	if r.nameWords[s.Value] && !s.IsCredential {
		r.public[s.Value] = true
	}
}

// add reports whether the secret is news.
func (r *registry) add(s *secret) bool {
	isNew := false
	if s.Origin != fromCluster && r.named[s.standIn("")] == "" {
		r.named[s.standIn("")] = s.Value
		isNew = true
	}
	if earlier := r.secrets[s.Value]; earlier == nil || s.outranks(earlier) {
		r.secrets[s.Value] = s
		r.index.pending = append(r.index.pending, s)
		isNew = true
	}
	return isNew
}

// isPublic is false for a credential of the shell or the command line, even if the operator has named an object after it.
func (r *registry) isPublic(s *secret) bool {
	isGivenCredential := s.Origin != fromCluster && s.IsCredential
	return r.public[s.Value] && !isGivenCredential
}

// publish makes a value public, and tells the other processes if they may know it as a secret.
func (r *registry) publish(value string) {
	if r.public[value] {
		return
	}
	if r.secrets[value] != nil {
		r.shared.put(sharedEntry{Public: value})
	} else if len(r.public) >= maxNames {
		return
	}
	r.public[value] = true
}

// update takes in what the other processes have learned, and reports whether there is anything to mask.
func (r *registry) update() bool {
	r.learnLookups()
	for _, e := range r.shared.news() {
		if e.Secret != nil {
			r.add(e.Secret)
		} else {
			r.public[e.Public] = true
		}
	}
	return len(r.secrets) > 0
}
