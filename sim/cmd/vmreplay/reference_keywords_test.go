package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// namesOnly has the families whose members all have a similar text. The page has one introduction and their names.
var namesOnly = map[string]string{
	"fake": "These are the names for `given.fakes`. `vmreplay explain NAME` prints the process of a fake, and whether that process can crash.",
	"kind": "These kinds need no CRD. In an expression, `pod(\"default/web\")` is one object or null, and `pods()` lists all pods. " +
		"`vmreplay explain KIND` prints the functions of each kind.",
	"setting": "These are the keys of `given.settings`, and of `settings` in `vmreplay.yaml`. `vmreplay explain NAME` prints what a setting means, and its default.",
	"fixture": "These are the built-in names for `given.fixtures`. `vmreplay explain NAME` says what a fixture contains.",
}

// scenarioPage is an overview of the language. It leaves the details of each keyword to vmreplay explain.
func scenarioPage(topics []scenario.Topic) string {
	var b strings.Builder
	b.WriteString("# Scenario reference\n\nThis page lists every keyword of a scenario, with its purpose. " +
		"**`vmreplay explain KEYWORD` prints the full rules of a keyword, its fields and an example**, and `vmreplay explain --all` prints them all as Markdown.\n" +
		"[Writing scenarios](../guides/scenarios.md) teaches the language by example.\n")
	for _, family := range byFamily(topics) {
		// The full reference has the family's heading, and one line for each member that has no fields.
		_, section, _ := strings.Cut(command.ReferenceMarkdown(family), "\n## ")
		heading, _, _ := strings.Cut(section, "\n")
		introduction, listsNames := namesOnly[family[0].Family]
		switch {
		case listsNames:
			var names []string
			for _, topic := range family {
				names = append(names, topic.Name)
			}
			fmt.Fprintf(&b, "\n## %s\n\n%s\n\n%s.\n", heading, introduction, codeList(names))
		case family[0].Example == "":
			b.WriteString("\n## " + section)
		default:
			fmt.Fprintf(&b, "\n## %s\n", heading)
			writeFamily(&b, family, topics)
		}
	}
	return b.String()
}

// listedAlike has the families in which some members have the same example apart from their own line. The page lists those
// members below one example.
var listedAlike = map[string]struct {
	introduction string
	isAlike      func(scenario.Topic) bool
}{
	"check": {
		"### Oracles\n\nThese checks [need no specification](oracles.md), and are all written as in this example:",
		func(topic scenario.Topic) bool { return slices.Equal(fieldNames(topic), []string{"ignore", "strict"}) },
	},
	"fault": {
		"Each entry of [`schedule`](#schedule) has a decision point and one fault, as in this example:",
		func(scenario.Topic) bool { return true },
	},
}

func writeFamily(b *strings.Builder, family, all []scenario.Topic) {
	list, hasList := listedAlike[family[0].Family]
	var alike []scenario.Topic
	for _, topic := range family {
		if hasList && list.isAlike(topic) {
			alike = append(alike, topic)
		} else {
			writeKeyword(b, topic, all)
		}
	}
	if len(alike) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n\n```yaml\n%s\n```\n\n", list.introduction, alike[0].Example)
	for _, topic := range alike {
		fmt.Fprintf(b, "- `%s`: %s\n", topic.Name, purpose(topic.Text))
	}
}

// byFamily groups consecutive topics of one family.
func byFamily(topics []scenario.Topic) (families [][]scenario.Topic) {
	for i, topic := range topics {
		if i == 0 || topic.Family != topics[i-1].Family {
			families = append(families, nil)
		}
		last := len(families) - 1
		families[last] = append(families[last], topic)
	}
	return families
}

func writeKeyword(b *strings.Builder, topic scenario.Topic, all []scenario.Topic) {
	fmt.Fprintf(b, "\n### %s\n\n%s\n", topic.Name, purpose(topic.Text))
	if topic.Name == "given" { // most of its fields have no section of their own
		writeKeys(b, topic.Fields, all, "")
	} else if names := fieldNames(topic); len(names) > 0 {
		fmt.Fprintf(b, "Fields: %s.\n", codeList(names))
	}
	if line := ownLine(topic); line != "" {
		fmt.Fprintf(b, "Example: `%s`\n", line)
	} else if topic.Example != "" {
		fmt.Fprintf(b, "\n```yaml\n%s\n```\n", topic.Example)
	}
}

// ownLine returns the line with the keyword, if the rest of its example is only the section and the entry's time or name.
func ownLine(topic scenario.Topic) string {
	const withFrame = 3
	lines := strings.Split(topic.Example, "\n")
	last := strings.TrimSpace(lines[len(lines)-1])
	isShort := len(lines) == 1 || len(lines) == withFrame
	if isShort && strings.HasPrefix(last, topic.Name+": ") {
		return last
	}
	return ""
}

// purpose returns a short text whole, and the first sentence of a long one.
func purpose(text string) string {
	const short = 160
	text = strings.TrimSpace(text)
	first, _, hasMore := strings.Cut(text, ". ")
	if len(text) <= short || !hasMore {
		return text
	}
	return first + "."
}

// fieldNames returns the fields of a keyword. An event, a check or a fault has itself as its first field,
// which stands for the fields inside it.
func fieldNames(topic scenario.Topic) (names []string) {
	for _, f := range topic.Fields {
		if f.Name != topic.Name {
			names = append(names, f.Name)
		} else if f.Inner != nil {
			names = append(names, f.Inner().Names()...)
		}
	}
	return names
}

// projectPage describes the keys of vmreplay.yaml, and links those that a scenario has too.
func projectPage(topic scenario.Topic, scenarioTopics []scenario.Topic) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n[`vmreplay init`](../guides/ci.md#setting-up) writes this file for an operator.\n\n%s\n", topic.Name, strings.TrimSpace(topic.Text))
	writeKeys(&b, topic.Fields, scenarioTopics, "scenario.md")
	fmt.Fprintf(&b, "\n```yaml\n%s\n```\n", topic.Example)
	return b.String()
}

// writeKeys lists fields. A field that is a part of a scenario gets a link to its section in page instead of its own fields.
func writeKeys(b *strings.Builder, fields syntax.Fields, scenarioTopics []scenario.Topic, page string) {
	b.WriteString("\n")
	var linked []string
	for _, f := range fields {
		hasSection := slices.ContainsFunc(scenarioTopics, func(topic scenario.Topic) bool { return topic.Family == scenario.Part && topic.Name == f.Name })
		if hasSection {
			linked = append(linked, fmt.Sprintf("[`%s`](%s#%s)", f.Name, page, strings.ToLower(f.Name)))
		} else {
			writeField(b, f, "")
		}
	}
	fmt.Fprintf(b, "\nThese keys have their own sections: %s.\n", strings.Join(linked, ", "))
}

func writeField(b *strings.Builder, f syntax.Field, indent string) {
	valueType := f.Type
	if f.IsNeeded() {
		valueType += "; required"
	}
	fmt.Fprintf(b, "%s- `%s`: %s (%s)\n", indent, f.Name, f.About, valueType)
	if f.Inner == nil {
		return
	}
	for _, inner := range f.Inner() {
		writeField(b, inner, indent+"  ")
	}
}

func TestPurposeKeepsWholeSentences(t *testing.T) {
	long := strings.Repeat("word ", 40) + "end."
	for _, c := range []struct{ text, want string }{
		{"Does nothing. It names an instant. ", "Does nothing. It names an instant."},
		{"Deletes an object. " + long, "Deletes an object."},
		{long, long},
	} {
		if got := purpose(c.text); got != c.want {
			t.Errorf("expected %q as the purpose of %q, found %q", c.want, c.text, got)
		}
	}
}
