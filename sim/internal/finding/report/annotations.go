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

// Annotations writes GitHub workflow commands: an error for each unexpected run, and a notice for
// each expected run that shows a doubtful finding or advice, or has remarks from the baseline file of
// known findings. Each of these messages ends with the replay command. The warnings of expected runs follow.
func Annotations(w io.Writer, rs []Result) error {
	var b strings.Builder
	for _, r := range rs {
		level, lines := "notice", slices.Concat(r.Doubt, r.adviceLines(), r.Baseline)
		if !r.AsExpected() {
			level, lines = "error", slices.Concat(lines, explanations(r), scheduleText(r))
		} else if len(lines) == 0 {
			continue
		}
		file, line, column := placeOf(r)
		replay := ""
		if r.Replay != "" {
			replay = "\n" + OneLine(r.Replay)
		}
		text := truncate(Printable(strings.Join(lines, "\n")), maxAnnotation-len(replay)) + replay
		title := r.title() + ": " + outcome(r)
		place := ""
		if file != "" { // the command as a whole has no file
			place = fmt.Sprintf("file=%s,line=%d,col=%d,", githubProperty(OneLine(file)), line, column)
		}
		fmt.Fprintf(&b, "::%s %stitle=%s::%s\n", level, place, githubProperty(title), githubText(text))
	}
	annotateWarnings(&b, warningsOfExpected(rs))
	_, err := io.WriteString(w, b.String())
	return err
}

// annotateWarnings writes at most WarningLimit annotations. If there are more warnings, the last one lists the rest.
func annotateWarnings(b *strings.Builder, warnings []Warning) {
	var rest []string
	for i, one := range warnings {
		if len(warnings) > WarningLimit && i >= WarningLimit-1 {
			rest = append(rest, fmt.Sprintf("%s:%d:%d: %s", OneLine(one.File), one.Line, one.Column, OneLine(one.Message)))
			continue
		}
		fmt.Fprintf(b, "::warning file=%s,line=%d,col=%d::%s\n", githubProperty(OneLine(one.File)), one.Line, one.Column, githubText(truncate(Printable(one.Message), maxAnnotation)))
	}
	if len(rest) > 0 {
		fmt.Fprintf(b, "::warning title=%d more warnings::%s\n", len(rest), githubText(truncate(Printable(strings.Join(rest, "\n")), maxAnnotation)))
	}
}

// Notice returns the GitHub workflow command that annotates the lines first to last of a file.
func Notice(file string, first, last int, title, text string) string {
	return fmt.Sprintf("::notice file=%s,line=%d,endLine=%d,title=%s::%s\n", githubProperty(OneLine(file)), first, last, githubProperty(title), githubText(Printable(text)))
}

// placeOf returns the location to annotate: the controller's code if known, else the failed check,
// else the first warning, else the scenario file.
func placeOf(r Result) (file string, line, column int) {
	if r.CodeFile != "" {
		return r.CodeFile, r.CodeLine, 1
	}
	for _, c := range r.Checks {
		if !c.OK && c.File != "" {
			return c.File, max(c.Line, 1), max(c.Column, 1)
		}
	}
	if len(r.Warnings) > 0 {
		return r.Warnings[0].File, r.Warnings[0].Line, r.Warnings[0].Column
	}
	return r.Path, 1, 1
}

// githubText escapes the characters that would end a workflow command or start another.
func githubText(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

// githubProperty is githubText for a property value, where colons and commas are special too.
func githubProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(githubText(s))
}
