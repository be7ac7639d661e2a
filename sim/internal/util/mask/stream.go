package mask

import (
	"io"
	"regexp"
	"strings"
)

// A Stream masks what is printed to it, and keeps users' text from becoming a command of the CI system that reads the log.
// Each write must be whole lines or a whole message.
type Stream struct {
	To io.Writer
	// keepsCommands is set for vmreplay's own annotations.
	keepsCommands bool
}

// workflowCommand matches the start of a command of GitHub Actions. Its runner ignores white space before the command.
var workflowCommand = regexp.MustCompile(`((?:^|[\r\n])[\s\v\x{85}\p{Z}]*):(:[A-Za-z][\w-]*(?: [^\r\n]*)?::)`)

// bracketCommands escapes the commands that GitHub Actions and Azure Pipelines find anywhere in a line. JSON keeps its meaning.
var bracketCommands = strings.NewReplacer("##[", `##\u005b`, "##vso[", `##vso\u005b`)

func (s *Stream) Write(data []byte) (int, error) {
	text := Text(string(data))
	if !s.keepsCommands {
		text = bracketCommands.Replace(text)
		if strings.Contains(text, "::") {
			text = workflowCommand.ReplaceAllString(text, `$1\x3a$2`)
		}
	}
	if _, err := io.WriteString(s.To, text); err != nil {
		return 0, err
	}
	return len(data), nil
}

// ForCommands returns the writer for vmreplay's own workflow commands.
func ForCommands(w io.Writer) io.Writer { return &Stream{To: Unmasked(w), keepsCommands: true} }

// A Masking is a writer that masks what it passes on.
type Masking interface{ Unmasked() io.Writer }

// Unmasked implements Masking.
func (s *Stream) Unmasked() io.Writer { return s.To }

// Unmasked returns what is behind a Masking, and any other writer as it is. It is for binary protocols, and for the output of the
// user's own programs, which must see the terminal.
func Unmasked(w io.Writer) io.Writer {
	if m, isMasking := w.(Masking); isMasking {
		return m.Unmasked()
	}
	return w
}
