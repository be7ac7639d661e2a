package mask

import (
	"cmp"
	"encoding/base64"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// flagPrefix begins a variable that gives the value of a masked flag, for the commands that cannot take that flag.
const flagPrefix = "VMREPLAY_FLAG_"

// Begin starts a command. No run has shown yet what becomes of args and of the variables of the process, so it learns those
// whose names say that they are credentials. private is the command's temporary folder, whose files need no mask, or "".
// warnings learns which values a saved file lacks.
func Begin(args []string, private string, warnings io.Writer) {
	mutex.Lock()
	defer mutex.Unlock()
	known = newRegistry()
	known.private = private
	var isFirst bool
	if known.shared, isFirst = openShared(private); isFirst {
		known.warnings = warnings
	}
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, value, _ := strings.Cut(variable, "=")
		if flag, isFlag := strings.CutPrefix(name, flagPrefix); isFlag {
			known.learnNamed(fromFlag, flag, value)
		} else if name == "GOFLAGS" {
			known.learnArguments(fromFlag, strings.Fields(value))
		} else {
			known.learnNamed(fromVariable, name, value)
		}
	}
	known.learnArguments(fromFlag, args)
}

func (r *registry) learnNamed(from origin, name, value string) {
	if from == fromFlag {
		r.flags[(&secret{Origin: fromFlag, Name: name}).standIn("")] = value
	}
	r.learn(secret{Value: value, Origin: from, Name: name, IsCredential: true}, IsCredentialName(name))
}

// learnArguments learns from words such as "--token=a", "--token a" and "TOKEN=a", also within a word such as "ARGS=-token=a".
func (r *registry) learnArguments(from origin, args []string) {
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		isFlag := strings.HasPrefix(arg, "-")
		hasNext := i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		switch {
		case strings.ContainsAny(name, " \t\n"): // a script, as after sh -c
			r.learnArguments(from, strings.Fields(arg))
		case hasValue:
			name = strings.TrimLeft(name, "-")
			if !IsCredentialName(name) {
				r.learnArguments(from, strings.Fields(value))
			}
			r.learnNamed(from, name, strings.Trim(value, `"'`))
		case isFlag && hasNext:
			r.learnNamed(from, strings.TrimLeft(name, "-"), strings.Trim(args[i+1], `"'`))
		}
	}
}

// NameFlags makes a secret of its own of each flag that holds the value of a Secret. A saved file then names the flag, and a
// replay can take the value from its command.
func NameFlags(args []string) {
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
			arg += " " + value
		}
		isFlag := strings.HasPrefix(name, "-") && len(value) >= minMasked
		if !isFlag || strings.Contains(arg, hidden) || !strings.Contains(Text(arg), hidden) {
			continue
		}
		isNextFlag := !hasValue && strings.HasPrefix(value, "-")
		if !isNextFlag {
			addFlag(strings.TrimLeft(name, "-"), value)
		}
	}
}

func addFlag(name, value string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.add(&secret{Value: value, Origin: fromFlag, Name: name, IsCredential: true})
}

// LearnPod learns the credentials among the arguments and variables of an operator.
func LearnPod(args []string, env map[string]string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.learnArguments(fromCluster, args)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		known.learnNamed(fromCluster, name, env[name])
	}
}

// LearnSecret learns the values of a Secret, which is decoded JSON.
func LearnSecret(object map[string]any) {
	mutex.Lock()
	defer mutex.Unlock()
	for _, field := range []string{"data", "stringData"} {
		data, _ := object[field].(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(data)) {
			value, _ := data[key].(string)
			if decoded, err := base64.StdEncoding.DecodeString(value); field == "data" && err == nil {
				value = string(decoded)
			}
			known.ofSecrets[strings.TrimSpace(value)] = true
			known.learn(secret{Value: value, Origin: fromCluster, Name: key, IsCredential: IsCredentialName(key)}, true)
		}
	}
}

// LearnFields learns the credentials in decoded JSON that the user has written, such as the values of a chart.
func LearnFields(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			LearnFields(item)
		}
	case map[string]any:
		if v["kind"] == "Secret" {
			LearnSecret(v)
			return
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if text, isText := v[key].(string); isText {
				learnField(key, text)
			} else {
				LearnFields(v[key])
			}
		}
	}
}

func learnField(key, value string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.learn(secret{Value: value, Origin: fromCluster, Name: key, IsCredential: true}, IsCredentialField(key))
}

// Public says that a value hides nothing although a Secret or a variable may hold it, as when vmreplay has made it up.
func Public(value string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.publish(value)
}

// ObjectName makes the name of an object Public. A short word of that name becomes so too, unless it is a credential.
func ObjectName(name string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.publish(name)
	for word := range wordsOf(name) {
		if s := known.secrets[word]; s != nil && !s.IsCredential {
			known.publish(word)
		}
		if len(known.nameWords) < maxNames {
			known.nameWords[word] = true
		}
	}
}

// MadeUp lets saved scenarios hold a value of a Secret that vmreplay has made up, or has put together from the repository.
// Unlike a Public value, it stays masked in reports, and so does each secret within it.
func MadeUp(value string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.madeUp[strings.TrimSpace(value)] = true
}

// AddRepository names the folder of an operator, which need not be the working directory. A saved scenario may hold what
// the files there have.
func AddRepository(dir string) {
	mutex.Lock()
	defer mutex.Unlock()
	if root := cmp.Or(rootOf(dir), dir); !slices.Contains(known.origins.ofOperators, root) {
		known.origins.ofOperators = append(known.origins.ofOperators, root)
	}
}

// PublicWithin is Public for each known value in some texts, such as the names of tests. It leaves out the values of variables
// and flags, which Restore can put back.
func PublicWithin(texts ...string) {
	mutex.Lock()
	defer mutex.Unlock()
	if !known.update() {
		return
	}
	for _, text := range texts {
		known.replace(text, func(s *secret, _ string) string {
			if s.Origin == fromCluster {
				known.publish(s.Value)
			}
			return ""
		})
	}
}

// IsPublic reports whether a value of a Secret may be shown.
func IsPublic(value string) bool {
	mutex.Lock()
	defer mutex.Unlock()
	known.update()
	s := known.secrets[value]
	if s == nil {
		return known.public[value]
	}
	return known.isPublic(s)
}
