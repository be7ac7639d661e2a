package mask

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// draw returns a text that no executable has, because it is no constant.
func draw(random *rand.Rand, characters string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = characters[random.IntN(len(characters))]
	}
	return string(text)
}

const lowerCase = "abcdefghijklmnopqrstuvwxyz"

// origins are the ways in which a value becomes a secret, whatever its name.
var origins = []func(name, value string){
	learn,
	func(name, value string) {
		LearnVariables(UsedVariables{Given: map[string]string{name: value}, Read: []string{name}})
	},
	func(name, value string) {
		LearnVariables(UsedVariables{Given: map[string]string{name: value}, ListsAll: true})
	},
	func(name, value string) { LearnVariables(UsedVariables{Set: []string{name + "=" + value}}) },
}

func TestAValueIsMaskedForItsOriginWhateverItLooksLike(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	shapes := []func() string{
		func() string { return draw(random, lowerCase, 6+random.IntN(6)) },
		func() string { return strings.ToUpper(draw(random, lowerCase, 7)) },
		func() string { return draw(random, "123456789", 6+random.IntN(10)) },
		func() string { return "7" + draw(random, lowerCase, 4) },
		func() string { return draw(random, lowerCase, 5) + " " + draw(random, lowerCase, 5) },
		func() string { return "/hooks/" + draw(random, lowerCase, 8) },
		func() string { return "hooks.example/" + draw(random, lowerCase, 8) },
		func() string { return "http://localhost:8080/" + draw(random, lowerCase, 8) },
	}
	t.Chdir(t.TempDir())
	begin(t)
	var values []string
	for round := range 10 * len(shapes) * len(origins) {
		value := shapes[round%len(shapes)]()
		origins[round/len(shapes)%len(origins)]("V"+draw(random, "BCFGLMQXZ", 6), value)
		values = append(values, value)
	}
	for _, value := range values {
		for _, spelled := range []string{value, spell(value, "U"), spell("me:"+value, "B"), strings.Trim(fmt.Sprintf("%#v", []byte(value))[len("[]byte"):], "{}")} {
			document, _ := json.Marshal([]string{"--to=" + spelled})
			if got := Text(string(document)); strings.Contains(got, spelled) || !json.Valid([]byte(got)) {
				t.Errorf("%q: want valid JSON without the value, got %s", value, got)
			}
		}
	}
}

func TestEachLineOfAValueIsMaskedAfterReformatting(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	shapes := []string{
		"%s\n%s", "%s\r\n%s\r\n", "user: %s\nphrase: '%s'\n", "{\n  \"client\": \"%s\",\n  \"keys\": [\"%s\", 1]\n}",
		"[db]\nuser = %s\nport = 8080\nphrase = \"%s\";\n", "export LOGIN=%s\nPORT=8080\nsign=%s", "list:\n  - %s\n  - {name: %s, size: 1}",
		"%s:x\n%s==", "<login>\n  <user>%s</user>\n</login>\n# %s & co", "-----BEGIN KEY-----\n%s\n%s\n-----END KEY-----",
	}
	reformats := []func(string) string{
		func(s string) string { return strings.Replace(s, "\n", " (at 0s)\n", 1) },
		func(s string) string { return strings.Join(strings.Fields(s), " ") },
		func(s string) string { return strings.ReplaceAll(s, "\n", "\nvmreplay:     ") },
		func(s string) string { return s[strings.IndexByte(s, '\n'):] },
	}
	t.Chdir(t.TempDir())
	begin(t)
	var values [][3]string
	for round := range 3 * len(shapes) * len(origins) {
		first := draw(random, lowerCase, 7+random.IntN(4))
		second := draw(random, lowerCase+"123456789", 12+random.IntN(20))
		value := fmt.Sprintf(shapes[round%len(shapes)], first, second)
		origins[round/len(shapes)%len(origins)]("V"+draw(random, "BCFGLMQXZ", 6), value)
		values = append(values, [3]string{value, first, second})
	}
	for _, v := range values {
		for _, reformat := range reformats {
			for _, letters := range []string{"", "K", "X", "M", "G"} {
				if got := Text(spell(reformat(v[0]), letters)); strings.Contains(got, v[1]) || strings.Contains(got, v[2]) {
					t.Errorf("%q: want no line, got %q", v[0], got)
				}
			}
		}
	}
}

func TestAKeyOfALineIsMaskedIfItIsData(t *testing.T) {
	t.Chdir(t.TempDir())
	begin(t)
	learn("users", "{\n  \"dummy4711token0815\": {\n    \"preferredUsername\": true\n  }\n}\n")
	if got, want := Text("dummy4711token0815 has no preferredUsername"), hidden+" has no preferredUsername"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestOrdinaryLinesOfAValueStayReadable(t *testing.T) {
	t.Chdir(t.TempDir())
	begin(t)
	ObjectName("team-alpha")
	const ordinary = "apiVersion: v1\nkind: Config\nclusters:\n- namespace: team-alpha\n  labels: {app: web}\nport = 8080\nPORT=8080\n\"debug\": true,\n},\n</login>\n"
	learn("config", ordinary+"user: dummy-of-a-line\n")
	if got, want := Foreign(ordinary+" user: dummy-of-a-line"), ordinary+" user: "+hidden; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestOrdinaryValuesOfVariablesStayReadable(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	drawn := func() string { return draw(random, lowerCase, 9) }
	module, file, word, object := drawn(), drawn(), drawn(), drawn()
	dir := testfiles.New(t, map[string]string{"go.mod": "module example.com/" + module, file + "_controller.go": "", "suite.test": "\x00acme-4711/shop\x00"})
	t.Chdir(dir)
	begin(t)
	ObjectName("team-" + object)
	values := []string{
		"true", "8443", "1m30s", "10Gi", "v1.37.2", "1000000", "2027-01-09", "failed", "127.0.0.1:43210", "http://localhost:8080", "unix:///tmp/gone.sock",
		filepath.Join(dir, "removed"), "suite.test", "acme-4711/shop", "team-" + object, object, module, file, word, "dummy && !slow",
	}
	used := UsedVariables{Program: "suite.test", Args: []string{"-filter=dummy && !slow"}, Given: map[string]string{}, ListsAll: true}
	for i, value := range values {
		used.Given[fmt.Sprint("V", i)] = value
	}
	LearnVariables(used)
	ObjectName(word + "-0")
	if text := strings.Join(values, " "); Text(text) != text || Foreign(text) != text {
		t.Errorf("want %q, got %q and %q", text, Text(text), Foreign(text))
	}
}

func TestOnlyAUsedVariableIsMasked(t *testing.T) {
	begin(t)
	LearnVariables(UsedVariables{Given: map[string]string{"HOOK": "dummy-read-4711", "RUNNER": "dummy-unread-4711"}, Read: []string{"HOOK", "UNSET"}})
	saved := Text("dummy-read-4711 dummy-unread-4711")
	if want := "masked-HOOK-variable dummy-unread-4711"; saved != want {
		t.Errorf("want %q, got %q", want, saved)
	}
	t.Setenv("HOOK", "off")
	begin(t)
	if got, want := string(Restore("a.yaml", []byte(saved))), "off dummy-unread-4711"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestAnObjectDoesNotPublishACredential(t *testing.T) {
	t.Setenv("API_TOKEN", "dummy-token-4711")
	begin(t)
	learn("password", "dummy4711")
	ObjectName("dummy-token-4711")
	ObjectName("job-dummy4711")
	LearnVariables(UsedVariables{Given: map[string]string{"API_TOKEN": "dummy-token-4711"}, Read: []string{"API_TOKEN"}})
	if got := Text("dummy-token-4711 job-dummy4711"); strings.Contains(got, "dummy") {
		t.Errorf("want no value, got %q", got)
	}
}

func BenchmarkASecretWithThousandsOfLines(b *testing.B) {
	var text strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&text, "  name: order-%d-of-the-shop\n", i)
	}
	for b.Loop() {
		Begin(nil, "", nil)
		learn("manifests", text.String())
		if strings.Contains(Text("order-7-of-the-shop"), "order") {
			b.Fatal("want no value")
		}
	}
}

func BenchmarkThousandsOfValuesThatBeginAlike(b *testing.B) {
	var text strings.Builder
	for i := range 50_000 {
		fmt.Fprintf(&text, `{"name":"order-%d","args":["--login=login-%d"]}`+"\n", i, i%5000)
	}
	for b.Loop() {
		Begin(nil, "", nil)
		for i := range 5000 {
			learn("user", fmt.Sprint("login-", i))
		}
		if strings.Contains(Text(text.String()), "login-") {
			b.Fatal("want no value")
		}
	}
}
