package main

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// needsSource gives the fixture more needs, which the variable NEED lists. All tests share its build.
const needsSource = `package main

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start() {
	for _, need := range strings.Fields(os.Getenv("NEED")) {
		satisfy(need)
	}
}

func satisfy(need string) {
	switch need {
	case "subcommand":
		if len(os.Args) < 2 || os.Args[1] == "report" || os.Args[1] != "serve" {
			log.Fatal("expected one of report, serve")
		}
		os.Args = append(os.Args[:1], os.Args[2:]...)
	case "templates":
		folders, err := os.ReadDir("./templates")
		must(err)
		template.Must(template.ParseGlob(filepath.Join("templates", folders[0].Name(), "*")))
	case "version":
		text, err := os.ReadFile("version.txt")
		must(err)
		_, err = fmt.Sscanf(string(text), "%d.%d.%d", new(int), new(int), new(int))
		must(err)
	case "licence":
		text, err := os.ReadFile("/etc/widgets/licence")
		must(err)
		if !strings.HasPrefix(string(text), "granted") {
			log.Fatal("not allowed to run with ", os.Getenv("SHOP_TOKEN"))
		}
	case "removed":
		log.Print(ask(http.MethodGet, "/apis/extensions/v1beta1/ingresses?limit=1", nil, &object{}))
	case "several", "many":
		for i := range map[string]int{"several": 20, "many": 1500}[need] {
			_, _ = os.Stat(fmt.Sprint("/plugins/", i))
		}
		log.Fatal("found no plug-in")
	}
}

func (o *operator) reconcileIfAble(key string) error {
	switch region := os.Getenv("REGION"); {
	case strings.Contains(os.Getenv("NEED"), "image") && os.Getenv("PART_IMAGE") == "":
		return errors.New("error: PART_IMAGE is not set")
	case os.Getenv("NEED") == "region" && region != "north":
		return errors.New("error: REGION must be a region of the shop")
	}
	return o.reconcile(key)
}
`

func newNeedyRepository(t *testing.T, need string) *repository {
	r := newPlainRepository(t, "")
	r.write("cmd/needs.go", needsSource)
	r.replace("cmd/main.go", "func main() {", "func main() {\n\tstart()")
	r.replace("cmd/main.go", "o.reconcile(key)", "o.reconcileIfAble(key)")
	r.replace(managerFile, "env: [", "env: [{name: NEED, value: "+need+"}, ")
	r.write("deploy/made.tmpl", "{{.Name}} is made.")
	r.write("Dockerfile", "FROM golang\nRUN go build -o /manager ./cmd\nWORKDIR /app\nCOPY deploy/made.tmpl templates/notices/made.tmpl\n"+
		"COPY _out/number version.txt\nCOPY _out/licence /etc/widgets/\n")
	return r
}

const projectHeader = "apiVersion: vmreplay/v1alpha1\nkind: Project\n"

// question runs try, and returns the one question of its JSON report.
func (r *repository) question(code int, texts ...string) render.Question {
	r.t.Helper()
	out := r.try(onlyCreation+" --format json", code, texts...)
	var reports []finding.Report
	if err := json.Unmarshal([]byte(out), &reports); err != nil || len(reports) == 0 || len(reports[0].Questions) != 1 {
		r.t.Fatalf("want one question, got %v in\n%s", err, out)
	}
	return reports[0].Questions[0]
}

// guessFor holds the needs that try meets without a question, each with its guess, or "" if it takes none.
var guessFor = map[string]string{
	"subcommand": "the argument serve, which is one of its subcommands",
	"version":    "the file /app/version.txt with the content 1.0.0",
	"image":      "the variable PART_IMAGE=example:1.0, from its name, because the operator fails without it",
	"templates":  "",
	"removed":    "",
}

func TestTryMeetsSeveralNeedsAndStoresItsGuesses(t *testing.T) {
	r := newNeedyRepository(t, "subcommand templates version removed image")
	out := r.try(onlyCreation+" --write", exitOK, guessFor["subcommand"], guessFor["version"], guessFor["image"], "guessed    3 inputs", "1 of 1 kind exercised")
	if strings.Contains(out, "question ") {
		t.Errorf("want no question, got\n%s", out)
	}
	r.replace("vmreplay.guesses.yaml", "text: 1.0.0", "text: 2.5.0")
	r.try(onlyCreation, exitOK, "without a new search", "1 of 1 kind exercised")
}

func TestTryStartsAnOperatorUnaided(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestTryMeetsSeveralNeedsAndStoresItsGuesses meets several needs in one search")
	}
	for need, guess := range guessFor {
		t.Run(need, func(t *testing.T) {
			out := newNeedyRepository(t, need).try("--budget 1", exitOK, guess, "1 of 1 kind exercised")
			if strings.Contains(out, "question ") || guess == "" && strings.Contains(out, "guessed ") {
				t.Errorf("want no question and no other guess, got\n%s", out)
			}
		})
	}
}

func TestAGuessedFileIsStored(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestTryMeetsSeveralNeedsAndStoresItsGuesses stores other guesses")
	}
	r := newNeedyRepository(t, "version")
	r.try("--budget 1 --write", exitOK)
	r.replace("vmreplay.guesses.yaml", "text: 1.0.0", "text: 2.5.0")
	r.try("--budget 1", exitOK, "without a new search", "1 of 1 kind exercised")
}

func TestTryAsksForAFileAndEveryCommandUsesTheAnswer(t *testing.T) {
	r := newNeedyRepository(t, "licence")
	q := r.question(exitBadInput, "the operator does not start", "open /etc/widgets/licence: no such file", "Dockerfile copies it from _out/licence", "answer the question above")
	if q.Type != "file" || q.Name != "/etc/widgets/licence" || len(q.Callers) == 0 || q.Callers[0] != "cmd/needs.go:43" {
		t.Errorf("want the file and its line, got %+v", q)
	}

	r.write("vmreplay.yaml", q.Lines)
	r.try("--budget 1", exitBadInput, "vmreplay.yaml:5:12: expected a value, found the blank <FILL IN>")

	r.write("vmreplay.yaml", strings.Replace(q.Lines, q.Blank, "refused", 1)+"  - {env: SHOP_TOKEN, value: s3cr3t-of-the-user}\n")
	_, out, err := call(t, "try", r.dir, "--jobs", "1", "--budget", "1", "--format", "json")
	if text := out + err; strings.Contains(text, "s3cr3t") || !strings.Contains(text, "does not start with your answer for") {
		t.Errorf("want a question about an answer, without the token, got\n%s", text)
	}

	r.write("vmreplay.yaml", strings.Replace(q.Lines, q.Blank, "granted", 1)+"  - {args: [-log-level=debug]}\n  - {env: SHOP_TOKN, value: x}\n")
	r.try(onlyCreation, exitOK, "with 3 answers: -hooks=false -cached-lists=false -mistake= -log-level=debug", "1 of 1 kind exercised", "vmreplay.yaml:7:5: no run used the variable SHOP_TOKN")

	t.Chdir(r.dir)
	expect(t, []string{"init", "--budget", "1", "--installation", "config/manager"}, exitOK)
	if text := r.read("vmreplay.yaml"); strings.Count(text, "granted") != 1 || strings.Count(text, "-log-level") != 1 || !strings.Contains(text, "installation: config/manager") {
		t.Errorf("want each answer once, and the installation among them, got\n%s", text)
	}
	expect(t, []string{"run", "--quiet"}, exitOK)
	r.replace("vmreplay.yaml", "granted", "refused")
	expect(t, []string{"run", "--quiet"}, exitFailed)
}

// The operator starts, but fails every reconcile. Its scenarios must still pass once the question is answered.
func TestInitExpectsNothingOfABlockedKind(t *testing.T) {
	r := newNeedyRepository(t, "region")
	q := r.question(exitInconclusive, "The Widget does not become ready without the variable REGION", "gets no histories and no faults")
	if q.ErrorSource != "cmd/needs.go:63" {
		t.Errorf("want the line that makes the error, got %+v", q)
	}
	if again := r.question(exitInconclusive); !reflect.DeepEqual(again, q) {
		t.Errorf("two runs differ:\n%+v\n%+v", q, again)
	}
	t.Chdir(r.dir)
	expect(t, []string{"init", "--budget", "1"}, exitOK, "expect no end state, because the Widget is not healthy")
	r.write("vmreplay.yaml", r.read("vmreplay.yaml")+"answers:\n  - {env: REGION, value: north}\n")
	expect(t, []string{"run", "--quiet"}, exitOK)
}

func TestTryAsksAnOperatorWithManyReadsForArguments(t *testing.T) {
	for _, reads := range []string{"several", "many"} {
		t.Run(reads, func(t *testing.T) {
			if !night.Enabled() && reads == "many" {
				t.Skip("nightly: TestReadsAreBoundedAndOrdered covers the limit without runs")
			}
			newNeedyRepository(t, reads).question(exitBadInput, "found no plug-in")
		})
	}
}

func TestTryAsksAboutAnAnswerWithAnUnknownFlag(t *testing.T) {
	r := newNeedyRepository(t, "none")
	r.write("vmreplay.yaml", projectHeader+"answers: [{args: [-plugin=none]}]\n")
	if q := r.question(exitBadInput, "it does not know a flag of your answer"); q.Replaces != 3 {
		t.Errorf("want the line of the answer, got %+v", q)
	}
}

func TestAnswersStateASampleAndAnObject(t *testing.T) {
	r := newRepository(t, "").withoutEdits().withoutWebhook().withSwitchesOff()
	const secret = "  - object: {apiVersion: v1, kind: Secret, metadata: {name: %}, stringData: {label: blue}}\n"
	r.write("vmreplay.yaml", projectHeader+"answers:\n  - sample: mine.yaml\n"+strings.Replace(secret, "%", "paint", 1)+strings.Replace(secret, "%", "spare", 1))
	r.write("mine.yaml", "{apiVersion: operator.example/v1, kind: Widget, metadata: {name: mine}, spec: {size: 1, labelSecretRef: {name: paint, key: label}}}")
	out := r.try(onlyCreation, exitOK, "Widget (mine.yaml)", "1 of 1 kind exercised", "vmreplay.yaml:6:5: no run used the Secret default/spare")
	if strings.Contains(out, "Secret default/paint") {
		t.Errorf("want the Secret to be neither guessed nor unused, got\n%s", out)
	}

	r.replace("mine.yaml", "size: 1", "sise: 1")
	r.try("", exitBadInput, "vmreplay.yaml:4:5: the API server would reject the Widget mine", "sise")
	r.write("vmreplay.yaml", projectHeader+"answers:\n"+strings.Repeat(strings.Replace(secret, "%", "paint", 1), 2))
	r.try("", exitBadInput, "vmreplay.yaml:5:5: the Secret default/paint is already set by the answer on line 4")
	r.write("vmreplay.yaml", projectHeader+"answers: [{object: {apiVersion: v1, kind: Secert, metadata: {name: a}}}]\n")
	r.try("", exitBadInput, "vmreplay.yaml:3:11:", "v1 has no kind Secert")
	r.write("vmreplay.yaml", projectHeader+"answers: [{args: [-log-level=debug]}]\n")
	expect(t, []string{"init", r.dir, "--", "-log-level=info"}, exitBadInput, "init cannot store both")
	r.write("vmreplay.yaml", projectHeader+"answers: [{chartValues: {replicas: 1}}]\n")
	r.try("", exitBadInput, "vmreplay.yaml:3:11: chartValues:", "not a Helm chart")
	if _, err := os.Stat(r.path("vmreplay.guesses.yaml")); err == nil {
		t.Error("want try to write nothing")
	}
}
