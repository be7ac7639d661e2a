package command

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// sampleReference is a keyword that no declaration has, because given.operator replaces it before the file is read.
var sampleReference = scenario.Topic{
	Name: "sample", Family: "reference to an object",
	Text: "With given.operator, {sample: KIND} or {sample: FILE} stands for a sample of the repository, under apply or given.objects. " +
		"Further fields are merged over the sample: null removes a field, and a list replaces the whole list.",
	Example: "apply: {sample: Backup, spec: {keep: 3}}",
}

// ExplainKeyword explains the topics with the given name. If there is none, it explains the fields with
// that name, or else lists the family with that name.
func ExplainKeyword(word string, all []scenario.Topic) (string, error) {
	var texts []string
	word = migrate.Topic(word)
	for _, t := range all {
		if strings.EqualFold(t.Name, word) || slices.Contains(migrate.FormerKeywords(t.Name), word) {
			texts = append(texts, describeTopic(t))
		}
	}
	if len(texts) == 0 {
		texts = fieldsCalled(all, word)
	}
	if word == sampleReference.Name {
		texts = slices.Insert(texts, 0, describeTopic(sampleReference))
	}
	if len(texts) == 0 || word == "fakes" { // both a field and a family
		family := strings.TrimSuffix(strings.ToLower(word), "s")
		named := slices.DeleteFunc(slices.Clone(all), func(t scenario.Topic) bool { return !slices.Contains(strings.Fields(t.Family), family) })
		texts = append(texts, ListKeywords(named))
	}
	if texts[0] != "" {
		return strings.Join(texts, "\n"), nil
	}
	if near := nearest.Word(word, KeywordNames(all)); near != "" {
		return "", fmt.Errorf("explain: unknown keyword %q (did you mean %q?)", word, near)
	}
	return "", fmt.Errorf("explain: unknown keyword %q: expected one of those that vmreplay explain lists", word)
}

// ConcernsKinds reports whether the text for some keywords may depend on an operator's CRDs, which take seconds to discover.
func ConcernsKinds(words []string) bool {
	if len(words) == 0 || words[0] == "kinds" || words[0] != strings.ToLower(words[0]) && !slices.Contains(KeywordNames(scenario.Topics(packs.Simulator().Catalog())), words[0]) {
		return true
	}
	_, err := ExplainKeyword(words[0], Topics(packs.Simulator()))
	return err != nil
}

// KeywordNames returns the names of the topics and of their fields.
func KeywordNames(all []scenario.Topic) []string {
	var names []string
	for _, t := range all {
		names = append(names, t.Name)
		for f := range t.Fields.Deep() {
			names = append(names, f.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Topics returns everything that can be explained: the keywords of the scenario language, then
// the things that a scenario can refer to. The topics of the language and of vmreplay.yaml come from the declarations that
// parse them.
func Topics(m *run.Simulator) []scenario.Topic {
	all := scenario.Topics(m.Catalog())
	for _, more := range [][]scenario.Topic{controllers(), fakes(), settings(), kinds(m.Catalog().Kinds), fixtureFiles()} {
		all = append(all, more...)
	}
	return append(all, project.Topic(m.Catalog()))
}

func controllers() []scenario.Topic {
	var all []scenario.Topic
	for _, s := range packs.Simulator().Subjects() {
		all = append(all, scenario.Topic{Name: s.Type, Family: "type of controller", Text: "Its variants are " + strings.Join(s.Variants, ", ") + "."})
	}
	return append(all, scenario.Topic{
		Name: run.TypeTree, Family: "type of controller",
		Text: "Your own code, built from its source tree. Its variants are patch sets: all, none, and only-X and without-X for each patch X.",
	})
}

func fakes() []scenario.Topic {
	var all []scenario.Topic
	c := packs.Simulator().Catalog()
	for _, name := range c.Fakes {
		process := cmp.Or(c.Processes[name], name)
		can := "cannot"
		if slices.Contains(c.Killable, process) {
			can = "can"
		}
		all = append(all, scenario.Topic{Name: name, Family: "fake", Text: fmt.Sprintf("It runs as the process %s, which %s crash.", process, can)})
	}
	return all
}

func settings() []scenario.Topic {
	var all []scenario.Topic
	for _, d := range packs.Simulator().Settings() {
		all = append(all, scenario.Topic{Name: d.Key, Family: "setting", Text: fmt.Sprintf("%s; %s by default.", capital(d.About), d.Default)})
	}
	return all
}

func kinds(all []scenario.Kind) []scenario.Topic {
	var topics []scenario.Topic
	for _, k := range all {
		key := "name"
		if k.Namespaced {
			key = "namespace/name"
		}
		one, list := k.Func+"(", expr.Plural(k.Func)+"()"
		if k.Func == "" {
			one, list = fmt.Sprintf("object(%q, ", k.Name), fmt.Sprintf("objects(%q)", k.Name)
		}
		topics = append(topics, scenario.Topic{Name: k.Name, Family: "kind", Text: fmt.Sprintf(
			"apiVersion: %s, kind: %s. In expressions %s%q) is one such object, or null, and %s lists them all.",
			k.Served[0], k.Kind, one, key, list)})
	}
	return topics
}

// fixtureFiles explains each built-in fixture with the comment at its top.
func fixtureFiles() []scenario.Topic {
	files, err := fs.Glob(fixtures.FS, "*/*.yaml")
	if err != nil {
		panic(err) // the pattern is valid
	}
	var all []scenario.Topic
	for _, file := range files {
		text, err := fs.ReadFile(fixtures.FS, file)
		if err != nil || !strings.Contains(string(text), "\nkind: "+scenario.KindFixture+"\n") {
			continue // a CRD file
		}
		var comment []string
		for line := range strings.Lines(string(text)) {
			words, is := strings.CutPrefix(line, "#")
			if !is {
				break
			}
			comment = append(comment, strings.TrimSpace(words))
		}
		all = append(all, scenario.Topic{Name: strings.TrimSuffix(file, ".yaml"), Family: "fixture", Text: strings.Join(comment, " ")})
	}
	return all
}
