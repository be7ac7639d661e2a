package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// columns is the width to which explanations are wrapped.
const columns = 100

// describeTopic renders a topic for a terminal.
func describeTopic(t scenario.Topic) string {
	var b strings.Builder
	article := "a"
	if strings.IndexAny(t.Family, "aeiou") == 0 {
		article = "an"
	}
	fmt.Fprintf(&b, "%s: %s %s\n\n%s\n", t.Name, article, t.Family, indented(t.Text, ""))
	if len(t.Fields) > 0 {
		b.WriteString("\nFields:\n")
		writeFields(&b, t.Fields, "  ")
	}
	if len(t.Words) > 0 {
		fmt.Fprintf(&b, "\nPlus one of these keywords (see vmreplay explain KEYWORD):\n%s\n", indented(strings.Join(t.Words, ", "), "  "))
	}
	if t.Example != "" {
		fmt.Fprintf(&b, "\nExample:\n  %s\n", strings.ReplaceAll(t.Example, "\n", "\n  "))
	}
	return b.String()
}

func writeFields(b *strings.Builder, fields syntax.Fields, indent string) {
	for _, f := range fields {
		fmt.Fprintf(b, "%s%s\n%s\n", indent, f.Name, indented(aboutField(f), indent+"    "))
		if f.Inner != nil {
			writeFields(b, f.Inner(), indent+"  ")
		}
	}
}

// aboutField describes a field and its type in one sentence.
func aboutField(f syntax.Field) string {
	if f.IsNeeded() {
		return f.About + " (" + f.Type + "; required)"
	}
	return f.About + " (" + f.Type + ")"
}

func indented(text, indent string) string {
	return indent + strings.Join(report.Wrap(strings.TrimSpace(text), columns-len(indent)), "\n"+indent)
}

// fieldsCalled explains every field with the given name, and names the topic that it belongs to.
func fieldsCalled(all []scenario.Topic, name string) []string {
	var texts []string
	for _, t := range all {
		for f := range t.Fields.Deep() {
			if f.Name != name && !slices.Contains(migrate.FormerKeywords(f.Name), name) {
				continue
			}
			var b strings.Builder
			fmt.Fprintf(&b, "%s: a field of %s (%s)\n\n", f.Name, t.Name, t.Family)
			writeFields(&b, syntax.Fields{f}, "  ")
			texts = append(texts, b.String())
		}
	}
	return texts
}

// ListKeywords returns the names of the topics, grouped by family.
func ListKeywords(all []scenario.Topic) string {
	var b strings.Builder
	family := ""
	for _, t := range all {
		if t.Family != family {
			family = t.Family
			fmt.Fprintf(&b, "%s:\n", plural(family))
		}
		fmt.Fprintf(&b, "  %s\n", t.Name)
	}
	return b.String()
}

// plural pluralizes the first noun of a family's name: "parts of a scenario".
func plural(family string) string {
	for _, of := range []string{" of ", " that "} {
		if noun, rest, ok := strings.Cut(family, of); ok {
			return noun + "s" + of + rest
		}
	}
	return family + "s"
}

// ReferenceMarkdown renders the topics as a reference page.
func ReferenceMarkdown(all []scenario.Topic) string {
	var b strings.Builder
	b.WriteString("# Scenario reference\n\nThis page is the output of `vmreplay explain --all`.\n")
	family := ""
	for _, t := range all {
		if t.Family != family {
			family = t.Family
			fmt.Fprintf(&b, "\n## %s\n\n", capital(plural(family)))
		}
		if t.Example == "" && len(t.Fields) == 0 {
			fmt.Fprintf(&b, "- `%s`: %s\n", t.Name, strings.TrimSpace(t.Text))
			continue
		}
		fmt.Fprintf(&b, "### %s\n\n%s\n", t.Name, strings.TrimSpace(t.Text))
		if len(t.Fields) > 0 {
			b.WriteString("\n")
			markdownFields(&b, t.Fields, "")
		}
		if len(t.Words) > 0 {
			fmt.Fprintf(&b, "\nPlus one of `%s`.\n", strings.Join(t.Words, "`, `"))
		}
		if t.Example != "" {
			fmt.Fprintf(&b, "\n```yaml\n%s\n```\n\n", t.Example)
		}
	}
	return b.String()
}

func markdownFields(b *strings.Builder, fields syntax.Fields, indent string) {
	for _, f := range fields {
		fmt.Fprintf(b, "%s- `%s`: %s\n", indent, f.Name, aboutField(f))
		if f.Inner != nil {
			markdownFields(b, f.Inner(), indent+"  ")
		}
	}
}

func capital(s string) string { return strings.ToUpper(s[:1]) + s[1:] }
