package setup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// GuessesFile is the name of the file, beside vmreplay.yaml, in which init and --write store what preparation chose.
const GuessesFile = "vmreplay.guesses.yaml"

const guessesKind = "Guesses"

const guessesComment = `What vmreplay chose to get the operator running. Later commands start from these choices, and do not search again.
Review each entry that has a "guess": the repository does not state it, and findings may depend on it. To confirm
an object, delete its "guess". To search again, run vmreplay init, after deleting this file if you have edited it.`

// choices is the content of GuessesFile.
type choices struct {
	APIVersion   string `yaml:"apiVersion"`
	Kind         string
	Program      *storedValue   `yaml:",omitempty"`
	Installation *storedValue   `yaml:",omitempty"`
	Settings     *storedValue   `yaml:",omitempty"`
	Args         []storedValue  `yaml:",omitempty"`
	Env          []storedValue  `yaml:",omitempty"`
	Files        []storedFile   `yaml:",omitempty"`
	Samples      []storedSample `yaml:",omitempty"`
	// Modes is nil if the modes have not been probed.
	Modes *[]storedMode `yaml:",omitempty"`
	// Stubs holds the guessed replies and neighbours, as the given section of a scenario has them.
	Stubs   map[string][]any `yaml:",omitempty"`
	Replies []storedReply    `yaml:",omitempty"`
}

// A storedGuess holds the Text, Why and Details of a guess.
type storedGuess struct {
	Guess   string   `yaml:",omitempty"`
	Why     string   `yaml:",omitempty"`
	Details []string `yaml:",omitempty"`
}

// A storedValue is a guessed path, argument or variable.
type storedValue struct {
	Value       string
	storedGuess `yaml:",inline"`
}

// A storedFile is a guessed file of the container: a copy of the repository's file or folder From, or else Text.
type storedFile struct {
	Path        string
	From, Text  string `yaml:",omitempty"`
	storedGuess `yaml:",inline"`
}

func (f *storedFile) value() discover.FileValue {
	return discover.FileValue{From: f.From, Text: f.Text}
}

// A storedSample refers to a sample of the repository, so that edits of the sample's file still apply.
type storedSample struct {
	// Kind is qualified by its group. From is "" for a synthesized sample.
	Kind, From, Name string
	Rename           string            `yaml:",omitempty"`
	Labels           map[string]string `yaml:",omitempty"`
	PodsFinish       bool              `yaml:"podsFinish,omitempty"`
	// Ready reports that the sample became ready with these choices.
	Ready bool
	// Without holds the accompanying objects that are left out, as KIND/NAME.
	Without []string       `yaml:",omitempty"`
	Objects []storedObject `yaml:",omitempty"`
}

// The values of storedObject.Created.
const (
	createdFirst = "first" // by the user, before the sample's other objects
	createdLast  = "last"  // by the user, after them
	createdGiven = "given" // before the operator starts, with its status
)

type storedObject struct {
	storedGuess `yaml:",inline"`
	From        string `yaml:",omitempty"`
	Created     string
	Object      map[string]any

	parsed objects.RepositoryObject
}

// A storedMode is a chosen mode, as discover.Mode.String has it, with the qualified kinds that run in it.
type storedMode struct {
	Mode  string
	Kinds []string `yaml:",flow"`
}

// A storedReply describes a guessed reply in Stubs, and says which requests depend on it.
type storedReply struct {
	storedGuess `yaml:",inline"`
	// Type is a value of adviceTypes. The other fields are those of run.Advice.
	Type, Subject  string
	Service, Match string `yaml:",omitempty"`
	Port           int    `yaml:",omitempty"`
}

var adviceTypes = map[run.AdviceKind]string{run.UnansweredHost: "host", run.UnansweredExec: "exec", run.UnansweredLog: "log"}

// guessesIn returns the path of GuessesFile in the operator's folder. The file may not exist.
func guessesIn(dir string) string { return userfile.Relative(filepath.Join(dir, GuessesFile)) }

// GuessesPath returns the operator's GuessesFile, which may not exist.
func (s *OperatorUnderTest) GuessesPath() string { return guessesIn(s.Operator.Dir) }

// readChoices reads a GuessesFile. It returns nil if there is none. edited reports that the user has changed it.
func readChoices(path string) (_ *choices, edited bool, _ error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil
	} else if err != nil {
		return nil, false, err
	}
	c, err := parseChoices(mask.Restore(path, text))
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w\ncorrect the file, or delete it to search again", path, err)
	}
	was, err := generated.AuthorOf(path)
	return c, was != generated.Generated, err
}

func parseChoices(text []byte) (*choices, error) {
	c, decoder := &choices{}, yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(c); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("expected the keys and types that vmreplay init writes: %w", err)
	}
	if more := (yaml.Node{}); decoder.Decode(&more) == nil {
		return nil, fmt.Errorf("line %d: expected one YAML document, found a second", more.Line)
	}
	if c.APIVersion != scenario.APIVersion || c.Kind != guessesKind {
		return nil, fmt.Errorf("expected apiVersion %s and kind %s, found %q and %q", scenario.APIVersion, guessesKind, c.APIVersion, c.Kind)
	}
	for _, v := range c.Env {
		if name, _, assigns := strings.Cut(v.Value, "="); !assigns || name == "" {
			return nil, fmt.Errorf("env: expected a value of the form NAME=VALUE, found %q", v.Value)
		}
	}
	for _, f := range c.Files {
		if !strings.HasPrefix(f.Path, "/") || f.From != "" && !filepath.IsLocal(f.From) {
			return nil, fmt.Errorf("files: expected an absolute path in the container and a source inside the repository, found %q and %q", f.Path, f.From)
		}
	}
	for n, sample := range c.Samples {
		if sample.Kind == "" {
			return nil, fmt.Errorf("sample %d: expected a kind, such as Widget.example.com, found none", n+1)
		}
		for i := range sample.Objects {
			if err := sample.Objects[i].parse(); err != nil {
				return nil, fmt.Errorf("object %d of the sample %s: %w", i+1, sample.Kind, err)
			}
		}
	}
	return c, nil
}

func (o *storedObject) parse() error {
	if o.Created != createdFirst && o.Created != createdLast && o.Created != createdGiven {
		return fmt.Errorf("created: expected %s, %s or %s, found %q", createdFirst, createdLast, createdGiven, o.Created)
	}
	text, err := json.Marshal(o.Object)
	if err != nil {
		return err
	}
	parsed := objects.RepositoryObject{From: o.From}
	if parsed.UnmarshalJSON(text) != nil || parsed.GetAPIVersion() == "" || parsed.GetName() == "" {
		return errors.New("expected an object with apiVersion, kind and metadata.name")
	}
	parsed.Cluster = parsed.GetNamespace() == "" && !parsed.HoldsData()
	parsed.Object = parsed.Manifest()
	if o.Guess != "" {
		parsed.Guess = &objects.Accompaniment{Text: o.Guess, Why: o.Why, Details: o.Details}
	}
	o.parsed = parsed
	return nil
}

// storeObject returns a guessed object as the file has it. The short values of a Secret are not encoded, so that the
// user can read and edit them.
func storeObject(o *objects.RepositoryObject, created string) storedObject {
	content := o.Manifest()
	if data, _ := content["data"].(map[string]any); o.GetKind() == "Secret" {
		plain := map[string]any{}
		for key, value := range o.Data() {
			if utf8.ValidString(value) && !strings.Contains(value, "\n") {
				plain[key] = value
				delete(data, key)
			}
		}
		if len(plain) > 0 {
			content["stringData"] = plain
		}
		if len(data) == 0 {
			delete(content, "data")
		}
	}
	return storedObject{storedGuess: storedGuess{o.Guess.Text, o.Guess.Why, o.Guess.Details}, From: o.From, Created: created, Object: content}
}

func (c *choices) text() ([]byte, error) {
	text := bytes.NewBufferString(yamledit.Comment(guessesComment))
	encoder := yaml.NewEncoder(text)
	encoder.SetIndent(2)
	err := encoder.Encode(c)
	return text.Bytes(), err
}
