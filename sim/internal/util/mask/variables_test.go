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
	origins := []func(name, value string){
		learn,
		func(name, value string) {
			LearnVariables(UsedVariables{Given: map[string]string{name: value}, Read: []string{name}})
		},
		func(name, value string) {
			LearnVariables(UsedVariables{Given: map[string]string{name: value}, ListsAll: true})
		},
		func(name, value string) { LearnVariables(UsedVariables{Set: []string{name + "=" + value}}) },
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
		for _, spelled := range []string{value, spell(value, "U"), spell("me:"+value, "B")} {
			document, _ := json.Marshal([]string{"--to=" + spelled})
			if got := Text(string(document)); strings.Contains(got, spelled) || !json.Valid([]byte(got)) {
				t.Errorf("%q: want valid JSON without the value, got %s", value, got)
			}
		}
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
