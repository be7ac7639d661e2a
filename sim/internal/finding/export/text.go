package export

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// Names and values come from the user and from the code under test. They enter a script or a spec only through the
// functions of this file, whose results have no control characters besides line breaks.

func isPrintable(text string) bool {
	return report.Printable(text) == text && !strings.Contains(text, "\t")
}

// shellWord quotes a text for bash, on one line. Unlike syntax.Quote of mvdan.cc/sh, it escapes bytes and not characters, so the
// script means the same in every locale.
func shellWord(text string) string {
	if isPrintable(text) && !strings.Contains(text, "\n") {
		return shellword.Quote(text)
	}
	var b strings.Builder
	for _, c := range []byte(text) {
		switch {
		case c == '\n':
			b.WriteString(`\n`)
		case c == '\'' || c == '\\':
			b.Write([]byte{'\\', c})
		case c < ' ' || c > '~':
			fmt.Fprintf(&b, `\x%02x`, c)
		default:
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

// goString returns a Go literal, which is a raw one if that is easier to read.
func goString(text string) string {
	if isPrintable(text) && !strings.Contains(text, "`") && strings.ContainsAny(text, "\"\\\n") {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// jsonOf returns a value as JSON on one line.
func jsonOf(value any) string {
	var b strings.Builder
	for _, r := range jsonobj.Format(value) {
		if isPrintable(string(r)) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// manifestOf returns an object as YAML, or as JSON if that alone can be printed. Each line is indented, or has a colon,
// so none ends a here-document.
func manifestOf(content any) string {
	if text, err := yaml.Marshal(content); err == nil && isPrintable(string(text)) && jsonOf(content) == jsonobj.Format(content) {
		return string(text)
	}
	return jsonOf(content) + "\n"
}

// commentWidth is the width at which a comment is wrapped.
const commentWidth = 110

// comment returns texts as lines that begin with a marker. Each text starts a line.
func comment(marker string, texts ...string) string {
	var b strings.Builder
	for _, text := range texts {
		lines := textfit.Wrap(report.OneLine(text), commentWidth-len(marker+" "), "", textfit.KeepWords)
		if lines == nil {
			b.WriteString(marker + "\n")
		}
		for _, line := range lines {
			b.WriteString(marker + " " + line + "\n")
		}
	}
	return b.String()
}

// heading returns the sentences at the top of a file. needs says where it runs.
func (p *ExportPlan) heading(needs ...string) (all []string) {
	if p.about != "" {
		all = append(all, p.about)
	}
	return append(append(append(all, "Expected: "+p.claim+".", ""), needs...), p.notes...)
}
