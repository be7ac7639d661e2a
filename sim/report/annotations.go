package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxAnnotation is the size limit of an annotation's message in bytes. GitHub's runner cuts a
// message at 4,096 characters, which would remove the replay command at its end.
const maxAnnotation = 4096

// Annotations writes a workflow command of GitHub for each run that went
// otherwise than written down: an error. What a baseline says is a notice.
func Annotations(w io.Writer, rs []Result) error {
	var b strings.Builder
	for _, r := range rs {
		level, lines := "notice", r.Baseline
		if !r.AsExpected() {
			level, lines = "error", slices.Concat(lines, explanations(r), scheduleText(r))
		} else if len(lines) == 0 {
			continue
		}
		file, line, column := placeOf(r)
		replay := ""
		if r.Replay != "" {
			replay = "\n" + oneLine(r.Replay)
		}
		text := truncate(Printable(strings.Join(lines, "\n")), maxAnnotation-len(replay)) + replay
		title := oneLine(r.Scenario) + ", variant " + oneLine(r.Variant) + ": " + outcome(r)
		fmt.Fprintf(&b, "::%s file=%s,line=%d,col=%d,title=%s::%s\n",
			level, githubProperty(oneLine(file)), line, column, githubProperty(title), githubText(text))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// placeOf is where a reviewer should look: at the code, else at the check that failed, else at
// the scenario.
func placeOf(r Result) (file string, line, column int) {
	if r.CodeFile != "" {
		return r.CodeFile, r.CodeLine, 1
	}
	for _, c := range r.Checks {
		if !c.OK && c.File != "" {
			return c.File, max(c.Line, 1), max(c.Column, 1)
		}
	}
	return r.Path, 1, 1
}

// githubText escapes what would end the command or begin another.
func githubText(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

// githubProperty escapes what would end a property too.
func githubProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(githubText(s))
}
