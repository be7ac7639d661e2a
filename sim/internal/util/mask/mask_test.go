package mask

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// begin starts a command in a process of its own, and returns its warnings.
func begin(t *testing.T, args ...string) *bytes.Buffer {
	t.Setenv(EnvShared, "")
	var warnings bytes.Buffer
	Begin(args, "", &Stream{To: &warnings})
	return &warnings
}

func learn(key, value string) {
	LearnSecret(map[string]any{"data": map[string]any{key: spell(value, "B")}})
}

func TestASecretIsMaskedInEveryEncoding(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	t.Chdir(t.TempDir()) // each command lists the files of its repository
	const core = "Zq7dummy"
	encodings := []func(string) string{
		strconv.Quote, url.QueryEscape, url.PathEscape, html.EscapeString, InMarkdown,
		func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) },
		func(s string) string { return `\n` + base64.RawURLEncoding.EncodeToString([]byte(s)) },
	}
	for round := range 300 {
		const special = `"'<>&+/\%#*_ é`
		value := core + string([]rune(special)[random.IntN(14)]) + strconv.Itoa(random.IntN(1e6))
		t.Setenv("API_TOKEN", "")
		switch round % 3 {
		case 0:
			t.Setenv("API_TOKEN", value)
			begin(t)
		case 1:
			begin(t, "test", "-args", "--db-password", value)
		case 2:
			begin(t)
			learn("note", value)
		}
		encode := encodings[random.IntN(len(encodings))]
		around := func(s string) string { return strings.Repeat(":", round%5) + s + " end" }
		document, _ := json.Marshal(map[string]string{"message": encode(around(value))})
		got := Text(string(document))
		isChanged := got != string(document)
		if !isChanged || strings.Contains(got, core) || !json.Valid([]byte(got)) || Text(got) != got {
			t.Fatalf("%q: want valid JSON without the value, got %s from %s", value, got, document)
		}
		if isNamed := round%3 != 2; isNamed && !strings.Contains(string(document), `\\n`) && string(Restore("a", []byte(got))) != string(document) {
			t.Fatalf("%q: want %s restored, got %s", value, document, Restore("a", []byte(got)))
		}
	}
}

func TestWhatIsMasked(t *testing.T) {
	t.Setenv("DATABASE_URL", "postgres://me:dummy-in-url@localhost/db")
	t.Setenv("SSH_AUTH_SOCK", "/tmp/ssh-4711/agent")
	begin(t, "--", "make", "test", "ARGS=-v -token=dummy-in-make", "-password=admin")
	learn("password", "controller")
	learn("enabled", "true")
	learn("namespace", "team-alpha")
	learn("pin.password", "73915482")
	learn("config", `{"debug":true}`)
	learn("token", "dummy-with-a-long-tail-4711")
	learn("tls.key", "-----BEGIN PRIVATE KEY-----\nZHVtbXkgbGluZSBvbmUgb2YgYSBrZXkh\nZHVtbXkgbGluZSB0d28gb2YgYSBrZXkh\n-----END PRIVATE KEY-----\n")
	Public("team-alpha")
	for text, want := range map[string]string{
		"class: controller, true, admin, team-alpha":   "",
		"/tmp/ssh-4711/agent":                          "",
		`{"options":{"debug":true}}`:                   "",
		"go test -password=admin -token=dummy-in-make": "go test -password=masked-password-flag -token=masked-token-flag",
		`{"name":"PASSWORD","value":"controller"}`:     `{"name":"PASSWORD","value":"masked-secret"}`,
		spell("73915482", "B"):                         spell(hidden, "B"),
		"login with dummy-in-url":                      "login with masked-DATABASE_URL.1-variable",
		`{"n":73915482,"s":"73915482","m":1739154820}`: `{"n":0,"s":"masked-secret","m":1739154820}`,
		"found dummy-with-a-l… and ...long-tail-4711":  "found masked-secret… and ...masked-secret",
		"  ZHVtbXkgbGluZSB0d28gb2YgYSBrZXkh\n":         "  masked-secret\n",
	} {
		if want == "" {
			want = text
		}
		if got := Text(text); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func restoredYAML(t *testing.T, path string, text []byte) (fields map[string]string) {
	t.Helper()
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		t.Fatal(err)
	}
	RestoreYAML(path, &root)
	if err := root.Decode(&fields); err != nil {
		t.Fatal(err)
	}
	return fields
}

func TestASavedScenarioGetsItsValuesBack(t *testing.T) {
	const inRepository, generated = "dummy-of-the-repository", "dummy-of-the-run"
	dir := testfiles.New(t, map[string]string{"go.mod": "", "login.yaml": "stringData: {password: " + inRepository + "}\n"})
	t.Chdir(dir)
	path := filepath.Join(dir, "found.yaml")
	t.Setenv("API_TOKEN", `dummy"4711`)
	begin(t, "-password=dummy-flag-0815")
	learn("password", inRepository)
	learn("key", generated)
	saved := File(path, fmt.Appendf(nil, "# %s\ndata: %s\nother: %[1]s\nenv: %[3]q\narg: dummy-flag-0815\n", generated, spell(inRepository, "B"), os.Getenv("API_TOKEN")))
	if strings.Contains(string(saved), "dummy") || strings.Contains(string(saved), spell(inRepository, "B")) {
		t.Fatalf("want no value, got\n%s", saved)
	}
	if own := []byte("password: " + inRepository + "\nmore: 1\n"); !bytes.Equal(File(filepath.Join(dir, "login.yaml"), own), own) {
		t.Error("want the user's own file to keep its value")
	}

	t.Setenv("API_TOKEN", `another: "token'`)
	warnings := begin(t)
	got := restoredYAML(t, path, saved)
	if got["data"] != spell(inRepository, "B") || got["env"] != os.Getenv("API_TOKEN") || !HasStandIn(got["arg"]) {
		t.Errorf("want all values but the flag's, got %q", got)
	}
	if !strings.Contains(warnings.String(), "-password") || !strings.Contains(warnings.String(), "VMREPLAY_FLAG_PASSWORD") {
		t.Errorf("want advice about the flag, got %q", warnings)
	}
	t.Setenv("VMREPLAY_FLAG_PASSWORD", "dummy-flag-0816")
	begin(t)
	if got := restoredYAML(t, path, saved); got["arg"] != "dummy-flag-0816" {
		t.Errorf("want the flag from its variable, got %q", got)
	}
}

func TestASavedScenarioHoldsNoValueThatTheRepositoryLacks(t *testing.T) {
	const first, second, constant, invented = "dummy-of-the-run", "dummy-of-another-run", "a-constant-of-the-code", "https://made-up.example"
	t.Chdir(t.TempDir())
	begin(t)
	AddRepository(testfiles.New(t, map[string]string{"main.go": `const engine = "` + constant + `"`}))
	MadeUp(invented)
	LearnPod([]string{"-token=guess-4711"}, nil)
	for _, value := range []string{first, second, constant, invented} {
		learn("db.key", value)
	}
	text := fmt.Appendf(nil, "a: %s\nb: %s\nc: %s\nd: %s guess-4711\n", first, spell(second, "B"), constant, invented)
	saved := File("found.yaml", text)
	want := fmt.Sprintf("a: masked-VMREPLAY_VALUE_DB_KEY-variable\nb: %s\nc: %s\nd: %s guess-4711\n", spell("masked-VMREPLAY_VALUE_DB_KEY_2-variable", "B"), constant, invented)
	if string(saved) != want || string(File("found.yaml", text)) != want {
		t.Fatalf("want\n%sgot\n%s", want, saved)
	}
	if got := Restore("found.yaml", saved); !bytes.Equal(got, text) || Text(invented) != hidden {
		t.Errorf("want the same command to read all values, and to report none, got\n%s", got)
	}

	t.Setenv("VMREPLAY_VALUE_DB_KEY", first)
	begin(t)
	if got, lacking := restoredYAML(t, "found.yaml", saved), Lacking()["found.yaml"]; got["a"] != first || len(lacking) != 1 || !strings.Contains(lacking[0], "DB_KEY_2") {
		t.Errorf("want one value from its variable and advice about the other, got %q and %q", got, lacking)
	}
}

func TestOnlyASealedRecordHoldsAValueThatNothingRestores(t *testing.T) {
	t.Chdir(t.TempDir())
	begin(t)
	learn("password", "dummy-of-the-run")
	_, isPlain := Record("a.journal", []byte("dummy-of-the-run"))
	if _, isSealed := RecordToSeal("a.shard", []byte("dummy-of-the-run")); isPlain || !isSealed {
		t.Errorf("want only the sealed record kept, got %t and %t", isPlain, isSealed)
	}
}

func TestFilesAndBlocksOfTheRepositoryAreRestored(t *testing.T) {
	const line = "ZHVtbXkgbGluZSBvbmUgb2YgYSBrZXkh"
	const key = "-----BEGIN PRIVATE KEY-----\n" + line + "\n" + line + "Two2\n-----END PRIVATE KEY-----\n"
	block := "tls.key: |\n  " + strings.ReplaceAll(strings.TrimSpace(key), "\n", "\n  ") + "\n"
	dir := testfiles.New(t, map[string]string{"go.mod": "", "login.txt": "dummy-of-a-file\n", "tls.yaml": block, "values.yaml": "password: dummy-of-a-chart\n"})
	t.Chdir(dir)
	begin(t)
	learn("login.txt", "dummy-of-a-file\n")
	learn("tls.key", key)
	LearnFields(map[string]any{"password": "dummy-of-a-chart"})
	learn("auth", "admin:dummy-of-a-chart")
	text := fmt.Sprintf("a: %s\nb: %s\nc: %s\n%s", spell("dummy-of-a-file\n", "B"), spell(key, "B"), spell("admin:dummy-of-a-chart", "B"), block)
	saved := File("found.yaml", []byte(text))
	if masked := Text(string(saved)); masked != string(saved) || strings.Contains(masked, line) {
		t.Errorf("want no value in\n%s", saved)
	}
	begin(t)
	if got, want := restoredYAML(t, "found.yaml", saved), restoredYAML(t, "found.yaml", []byte(text)); !maps.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestTheLinesOfABlockAreRestored(t *testing.T) {
	block := func(key, value string) string {
		return key + ": |\n  " + strings.ReplaceAll(value, "\n", "\n  ") + "\n"
	}
	const inBlock, encoded, ofShell = "[db]\nuser = dummy-of-a-block", "dummy-encoded-one\ndummy-encoded-two", "a: dummy-of-the-shell\nb: 1"
	t.Chdir(testfiles.New(t, map[string]string{"go.mod": "", "login.yaml": block("db.ini", inBlock) + "list: " + spell(encoded, "B")}))
	t.Setenv("API_TOKEN", ofShell)
	begin(t)
	learn("db.ini", inBlock)
	learn("list", encoded)
	text := []byte(block("first", inBlock) + block("second", encoded) + block("third", ofShell))
	saved := File("found.yaml", text)
	if bytes.Contains(saved, []byte("dummy")) {
		t.Errorf("want no value in\n%s", saved)
	}
	begin(t)
	if got, want := restoredYAML(t, "found.yaml", saved), restoredYAML(t, "found.yaml", text); !maps.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestAFlagWithTheValueOfASecretIsNamed(t *testing.T) {
	const arg = "-bucket=my-test-bucket"
	begin(t)
	learn("bucket", "my-test-bucket")
	NameFlags([]string{"-v", arg})
	saved := []byte(Text(arg))
	begin(t)
	if got := Restore("a.yaml", saved); !HasStandIn(string(got)) || len(Lacking()["a.yaml"]) != 1 {
		t.Errorf("want a flag that is lacking, got %s and %q", got, Lacking())
	}
	begin(t, arg)
	if got := Restore("a.yaml", saved); string(got) != arg || len(Lacking()) > 0 {
		t.Errorf("want %s from %s, got %s", arg, saved, got)
	}
}

func TestARecordNeedsItsValues(t *testing.T) {
	begin(t, "-token=dummy-flag-0815")
	record := []byte("\x00\x0fdummy-flag-0815\xff")
	masked, ok := Record("a.shard", record)
	if got, isWhole := RestoreRecord("a.shard", masked); !ok || !isWhole || bytes.Contains(masked, []byte("dummy")) || !bytes.Equal(got, record) {
		t.Errorf("want the record masked and restored, got %q and %q", masked, got)
	}
	begin(t)
	if _, isWhole := RestoreRecord("a.shard", masked); isWhole {
		t.Error("want no record without the flag")
	}
}

func TestProcessesShareWhatTheyLearn(t *testing.T) {
	t.Setenv(EnvShared, "")
	Begin(nil, t.TempDir(), nil)
	first := known
	Begin(nil, t.TempDir(), nil)
	learn("token", "dummy-\xff-4711")
	learn("name", "team-alpha")
	Public("team-alpha")
	known = first
	if got := Text("dummy-\xff-4711 team-alpha"); got != hidden+" team-alpha" {
		t.Errorf("got %q", got)
	}
}

func TestAListedVariableIsMaskedWhateverItsName(t *testing.T) {
	t.Setenv("ALERT_URL", "http://localhost/hooks/dummy-4711")
	begin(t)
	values, err := ShellVariables(map[string]string{"ALERT_URL": FromShell, "REGION": "north"})
	if got := Text(values["ALERT_URL"]); err != nil || len(values) != 1 || got != "masked-ALERT_URL-variable" {
		t.Errorf("got %q, %q, %v", got, values, err)
	}
	if _, err := ShellVariables(map[string]string{"NOT_IN_THE_SHELL": FromShell}); err == nil {
		t.Error("want an error for a variable that the shell lacks")
	}
}

func TestTheShellGivesOnlyWholeValues(t *testing.T) {
	for value, isValid := range map[string]bool{FromShell: true, "$(shellfish)": true, "x-" + FromShell: false, "$(shell echo hi)": false} {
		if err := CheckShellMentions(nil, map[string]string{"A": value}); (err == nil) != isValid {
			t.Errorf("%s: got %v", value, err)
		}
	}
	if CheckShellMentions([]string{"--token=" + FromShell}, nil) == nil {
		t.Error("want an error for an argument")
	}
}

func TestUsersTextIsNoWorkflowCommand(t *testing.T) {
	begin(t)
	var log strings.Builder
	stream := &Stream{To: &log}
	fmt.Fprint(stream, "::error::a\n \t::warning file=b::c\r::stop-commands::d ##[error]e\n::1 localhost std::f::g\n")
	fmt.Fprint(ForCommands(stream), "::error::own\n")
	const want = `\x3a:error::a` + "\n \t" + `\x3a:warning file=b::c` + "\r" + `\x3a:stop-commands::d ##\u005berror]e` + "\n::1 localhost std::f::g\n::error::own\n"
	if log.String() != want {
		t.Errorf("want %q, got %q", want, log.String())
	}
}
