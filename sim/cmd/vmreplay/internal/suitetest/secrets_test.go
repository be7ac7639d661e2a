package suitetest

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"encoding/base64"
	byteorder "encoding/binary"
	"encoding/xml"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A planting has dummy secrets, and looks for them in what commands print and write.
type planting struct {
	t      *testing.T
	dir    string
	random *rand.Rand
	// cores are the parts of the secrets that no escape changes, by the place where each is planted.
	cores map[string]string
	// inputs are the files in which the test has planted a secret.
	inputs    map[string]bool
	variables []string
	// seen holds all that search has looked at.
	seen bytes.Buffer
}

func newPlanting(t *testing.T, dir string) *planting {
	return &planting{t: t, dir: dir, random: rand.New(rand.NewPCG(1, 2)), cores: map[string]string{}, inputs: map[string]bool{}}
}

// secret returns a new value, which may end with characters that formats escape.
func (p *planting) secret(place string) string {
	const letters, digits = "abcdefghijklmnopqrstuvwxyz", "123456789"
	switch p.random.IntN(4) {
	case 0:
		return p.drawn(place, letters, 9)
	case 1:
		return p.drawn(place, digits, 12)
	case 2:
		return "https://hooks.example/services/" + p.drawn(place, letters, 10)
	}
	return p.drawn(place, letters+digits, 15) + []string{"+/z", "&z", "_z"}[p.random.IntN(3)]
}

// drawn returns a new secret that consists of some characters.
func (p *planting) drawn(place, characters string, length int) string {
	core := make([]byte, length)
	for i := range core {
		core[i] = characters[p.random.IntN(len(characters))]
	}
	p.cores[place] = string(core)
	return p.cores[place]
}

func (p *planting) plantFiles(files map[string]string) {
	write(p.t, p.dir, files)
	for name := range files {
		p.inputs[filepath.Join(p.dir, name)] = true
	}
}

// run runs a command, and checks its output and all files.
func (p *planting) run(code int, command string, patterns ...string) (output string) {
	p.t.Helper()
	stdout, stderr := vmreplay(p.t, p.dir, strings.Fields(command)...).with(p.variables...).expect(code, patterns...)
	p.search(command+": the output", []byte(stdout+stderr), 0)
	err := filepath.WalkDir(p.dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && !p.inputs[path] {
			p.search(command+": "+path, []byte(contentOf(p.t, path)), 0)
		}
		return err
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return stdout + stderr
}

var encodedWord = regexp.MustCompile(`[\w+/-]{16,}`)

// search also looks into base64 at each alignment, the data of pages, journals and archives.
func (p *planting) search(where string, data []byte, depth int) {
	p.t.Helper()
	if depth < 2 {
		p.seen.Write(data)
	}
	for place, core := range p.cores {
		if at := bytes.Index(data, []byte(core)); at >= 0 {
			p.t.Errorf("%s has the secret of %s: %q", where, place, data[max(at-80, 0):min(at+40, len(data))])
		}
	}
	unpack := func(r io.Reader) {
		inner, _ := io.ReadAll(r)
		p.search(where+", unpacked", inner, depth)
	}
	if z, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		z.Multistream(false)
		unpack(z)
	} else if records, isJournal := bytes.CutPrefix(data, []byte("vmreplay shard\n")); isJournal {
		for len(records) > 0 {
			end := 40 + byteorder.BigEndian.Uint32(records[32:])
			unpack(flate.NewReader(bytes.NewReader(records[40:end])))
			records = records[end:]
		}
	} else if archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data))); err == nil {
		for _, f := range archive.File {
			isInput := strings.HasSuffix(f.Name, "/config/samples/widget.yaml")
			if r, err := f.Open(); err == nil && !isInput && !strings.HasPrefix(f.Name, "bin/") {
				unpack(r)
			}
		}
	} else if depth < 2 {
		for _, word := range encodedWord.FindAllString(string(data), -1) {
			word = strings.NewReplacer("-", "+", "_", "/").Replace(word)
			for offset := range 4 {
				decoded, _ := base64.RawStdEncoding.DecodeString(word[offset:])
				p.search(where+", in base64", decoded, depth+1)
			}
		}
	}
}

func (p *planting) onlyFile(pattern string) string {
	p.t.Helper()
	files, _ := filepath.Glob(filepath.Join(p.dir, pattern))
	if len(files) == 0 {
		p.t.Fatalf("want a file %s", pattern)
	}
	return files[0]
}

func (p *planting) commit() {
	p.t.Helper()
	cmd := exec.Command("sh", "-ec", "git init -q; git add -A; git -c user.name=a -c user.email=a@example.com commit -qm a")
	cmd.Dir = p.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		p.t.Fatalf("%v: %s", err, out)
	}
}

const allReports = " --report html=out/p.html,junit=out/j.xml,markdown=out/m.md,json=out/r.json,trace=out/t.json,github "

// leakingSource makes the operator copy its secrets into its parts and its log.
const leakingSource = `package main

import (
	"encoding/base64"
	"flag"
	"fmt"
	"log"
	"net/url"
	"os"
)

var password = flag.String("password", "", "")

func leak(label any) any {
	plain, _ := base64.StdEncoding.DecodeString(fmt.Sprint(label))
	all := fmt.Sprint("v1 ", string(plain), " ", *password, " ", os.Getenv("ALERT_URL"), " ", os.Getenv("UNLISTED_URL"))
	log.Print(all)
	return fmt.Sprint(label, " ", all, " ", url.QueryEscape(all), " ", base64.StdEncoding.EncodeToString([]byte(all)))
}
`

const scenarioWithSecret = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: %s}
given:
  operator: Widget
  objects: [{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default}, stringData: {password: %q, user: admin}}]
timeline:
  - {at: 5s, apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: own, namespace: default}, spec: {size: 1, labelSecretRef: {name: login, key: password}}}}
until: 30s
expect:
  - {name: checked, %s}
`

func TestNoCommandForOperatorsWritesASecret(t *testing.T) {
	t.Parallel()
	p := newPlanting(t, t.TempDir())
	if err := os.CopyFS(p.dir, os.DirFS(filepath.Join(checkout, "fixtures/examples/operator"))); err != nil {
		t.Fatal(err)
	}
	p.variables = []string{"ALERT_URL=http://localhost/" + p.secret("a listed variable"), "UNLISTED_URL=http://localhost/" + p.secret("an unlisted variable")}
	flag := " -- -password=" + p.secret("a flag")
	write(t, p.dir, map[string]string{
		"cmd/leak.go":    leakingSource,
		"cmd/widgets.go": strings.Replace(contentOf(t, filepath.Join(p.dir, "cmd/widgets.go")), `"label": label`, `"label": leak(label)`, 1),
		"vmreplay.yaml":  "apiVersion: vmreplay/v1alpha1\nkind: Project\nanswers: [{env: ALERT_URL, value: $(shell)}]\n",
	})
	sample := contentOf(t, filepath.Join(p.dir, "config/samples/widget.yaml"))
	p.plantFiles(map[string]string{"config/samples/widget.yaml": fmt.Sprintf("%s---\napiVersion: v1\nkind: Secret\nmetadata: {name: label}\nstringData: {text: %q}\n", sample, p.secret("a sample"))})
	p.commit()

	p.plantFiles(map[string]string{".env": "PASSWORD=" + p.secret("an untracked file"), "kubeconfig": "kind: Config\ntoken: " + p.secret("a kubeconfig")})
	p.run(exitOK, "bundle"+flag)
	if err := os.Remove(p.onlyFile("*.bundle")); err != nil {
		t.Fatal(err)
	}

	const search = " --budget 4 --histories 2 --jobs 2 "
	p.run(exitFailed, "try --keep kept"+search+allReports+flag, `did not get UNLISTED_URL`)
	found := p.onlyFile("kept/found/*.yaml")
	p.run(exitFailed, "run --verbose"+allReports+found)
	p.run(exitOK, "show --object ConfigMap "+found, `masked-secret`, `masked-ALERT_URL-variable`)
	p.run(exitOK, "try --shard 1/1 --out shards"+search+flag)
	p.variables = append(p.variables, "VMREPLAY_FLAG_PASSWORD="+strings.TrimPrefix(flag, " -- -password="))
	p.run(exitFailed, "merge shards --format sarif"+allReports)

	password := p.secret("a scenario")
	p.plantFiles(map[string]string{
		"fails.yaml": fmt.Sprintf(scenarioWithSecret, "fails", password, `never: 'secret("default/login").data.user != "" && secret("default/login").data.password != ""'`),
		"races.yaml": fmt.Sprintf(scenarioWithSecret, "races", password, `never: 'configmaps().filter(c, c.metadata.name.startsWith("own-")).size() > 1'`),
	})
	if output := p.run(exitFailed, "run fails.yaml"+allReports, `data.user = "\(hidden\)"`); strings.Contains(output, "YWRtaW4") {
		t.Errorf("want no data of the Secret, got\n%s", output)
	}
	p.run(exitFailed, "explore races.yaml --budget 30 --jobs 2 --out explored --format summary"+allReports)
	p.run(exitFailed, "run "+p.onlyFile("explored/*.yaml"), `checked`)

	write(t, p.dir, map[string]string{"cmd/leak.go": strings.Replace(leakingSource, "v1 ", "v2 ", 1)})
	p.run(exitFailed, "diff HEAD --save --budget 1 --format summary"+allReports, `v2 masked-secret`)

	p.run(exitFailed, "reproduce config/samples/widget.yaml --symptom configmaps().size()>0 --budget 2 --out reproduced"+allReports+flag)
	p.run(exitFailed, "try --out faultless --budget 1 --histories 6"+flag+" -mistake=order") // export refuses a finding with a fault
	p.run(exitOK, "export --out faultless.sh "+p.onlyFile("faultless/*-repairs-*.yaml"))

	p.run(exitOK, "init --budget 1"+flag)
	write(t, p.dir, map[string]string{"patches/note.diff": "--- /dev/null\n+++ b/cmd/note.go\n@@ -0,0 +1 @@\n+package main\n"})
	p.run(exitFailed, "gate --patches patches/*.diff --scenarios fails.yaml --out out/gate.md --format markdown"+allReports)
}

const leakingTest = `package tickets

import (
	"encoding/base64"
	"flag"
	"os"
	"strings"
	"testing"
)

var password = flag.String("password", "", "")

// used returns values that reach the suite in each way.
func used(t *testing.T) (all string) {
	text, _ := os.ReadFile("settings.txt")
	set, scoped, _ := strings.Cut(string(text), " ")
	os.Setenv("COLOUR", set)
	t.Setenv("FLAVOUR", scoped)
	for _, variable := range os.Environ() {
		if strings.HasPrefix(variable, "SHOP_") {
			all += variable + " "
		}
	}
	return all + set + " " + scoped + " " + os.Getenv("REGION") + " "
}

func TestSell(t *testing.T) {
	values := used(t)
	var o Office
	done := make(chan bool)
	go func() { o.Sell(); done <- true }()
	o.Sell()
	<-done
	if all := values + os.Getenv("API_TOKEN") + " " + *password; o.Sold() != 2 && *password != "" {
		t.Errorf("%q %s\n::error::own", all, base64.StdEncoding.EncodeToString([]byte("a"+all)))
	}
}
`

func TestNoCommandForSuitesWritesASecret(t *testing.T) {
	t.Parallel()
	p := newPlanting(t, t.TempDir())
	write(t, p.dir, map[string]string{
		"go.mod": "module tickets\n\ngo 1.25\n", "tickets_test.go": leakingTest,
		"tickets.go": contentOf(t, filepath.Join(goroutinesFixture, "testdata/tickets/tickets.go")),
	})
	p.plantFiles(map[string]string{"settings.txt": p.secret("os.Setenv") + " " + p.secret("t.Setenv")})
	p.variables = []string{
		"API_TOKEN=" + p.secret("a token"), "REGION=" + p.secret("os.Getenv"), "SHOP_SIGN=" + p.secret("os.Environ"),
		"SHOP_MODULE=tickets", "SHOP_RESULT=failed", "SHOP_DELAY=250ms",
	}
	flag := " . -args -password=" + p.secret("a flag")
	p.run(exitOK, "test --simulate"+allReports+flag)
	p.run(exitOK, "test --simulate --shard 1/1 --out shards"+flag)
	p.run(exitOK, "merge shards"+allReports)
	output := p.run(exitFailed, "test --simulate --budget 20 --save --verbose"+allReports+flag, `masked-API_TOKEN-variable`,
		`SHOP_MODULE=tickets SHOP_RESULT=failed SHOP_DELAY=250ms`)
	if regexp.MustCompile(`(?m)^\s*::error::own`).MatchString(output) {
		t.Errorf("the test's message has become a workflow command:\n%s", output)
	}
	saved := p.onlyFile("testdata/vmreplay/*.yaml")
	p.run(exitFailed, "test --simulate"+flag)
	vmreplay(t, p.dir, "test", "--simulate", ".").with(p.variables...).expect(exitInconclusive, `-password is masked in this file; .*pass that flag again`)
	p.variables = append(p.variables, "VMREPLAY_FLAG_PASSWORD="+strings.TrimPrefix(flag, " . -args -password="))
	p.run(exitFailed, "show"+allReports+saved)
}

// Only the process that hosts the suite sees its Secrets.
func TestASuitesSecretStaysOutOfItsPage(t *testing.T) {
	p := newPlanting(t, t.TempDir())
	const letters = "abcdefghijklmnopqrstuvwxyz"
	p.plantFiles(map[string]string{".env": "REGISTRY_TOKEN=" + p.secret("a .env file"), "pin": p.drawn("a Secret", "123456789", 12)})
	variables := []string{
		"API_TOKEN=" + p.secret("a token"), "DB_PASSWORD=" + p.drawn("a word", letters, 9), "DBPASS=" + p.drawn("an unusual name", letters+"-123", 16),
		"SLACK_WEBHOOK_URL=https://hooks.example/services/T0/B0/" + p.drawn("a URL", letters, 10),
		"ENV_FILE=" + filepath.Join(p.dir, ".env"), "PIN_FILE=" + filepath.Join(p.dir, "pin"),
	}
	ordinary := []string{"PULL_POLICY=IfNotPresent", "SHOP_PORT=8443", "SHOP_NAMESPACE=kube-node-lease"}
	reports := strings.ReplaceAll(strings.TrimSpace(allReports), "out/", p.dir+"/")
	args := append(strings.Fields(reports), "./testdata/tokensaved", "-args", "-password="+p.secret("a flag"))
	vmreplayTest(t, suiteFixture, args...).with(append(variables, ordinary...)...).expect(exitOK)
	p.run(exitOK, "version")
	for _, variable := range append(ordinary, "DBPASS=masked-DBPASS-variable", "REGISTRY_TOKEN=masked-secret") {
		if want := strings.Replace(variable, "=", " is ", 1); !bytes.Contains(p.seen.Bytes(), []byte(want)) {
			t.Errorf("want %q in the page", want)
		}
	}
}

func TestHostileTextStaysText(t *testing.T) {
	page, junit := filepath.Join(t.TempDir(), "p.html"), filepath.Join(t.TempDir(), "j.xml")
	_, stderr := vmreplayTest(t, suiteFixture, "--budget=6", "--report=github,html="+page+",junit="+junit, "./testdata/hostiletext").expect(exitFailed, `^::error file=`, `MARK14`)
	if command := regexp.MustCompile(`(?m)(^|\r)\s*::\w+::MARK.*`).FindString(stderr); command != "" {
		t.Errorf("want no command of the suite's, got %q", command)
	}
	if tag := regexp.MustCompile(`<img src=x onerror=MARK\d+>`).FindString(contentOf(t, page)); tag != "" {
		t.Errorf("want no element of the suite's in the page, got %q", tag)
	}
	var cases struct {
		Failures []string `xml:"testsuite>testcase>failure"`
	}
	if err := xml.Unmarshal([]byte(contentOf(t, junit)), &cases); err != nil || !strings.Contains(fmt.Sprint(cases), "<img src=x onerror=MARK") {
		t.Errorf("want the suite's markup as the text of a failure, got %q and the error %v", cases, err)
	}
}

// scenarioWithCopies copies a Secret of several lines, and the value of a rejected patch, into a ConfigMap.
const scenarioWithCopies = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: copies}
given:
  objects:
    - {apiVersion: v1, kind: Secret, metadata: {name: db, namespace: default}, stringData: {ini: %[1]q}}
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: copy, namespace: default}, data: {ini: %[1]q, other: %[2]q}}
timeline:
  - {at: 1s, mayBeRejected: true, patch: {kind: Secret, name: default/db, merge: {stringData: {"no key": %[2]q}}}}
until: 5s
expect:
  - {name: ends, finalState: [{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: default}, data: {ini: %[3]s}}]}
`

func TestLinesAndUnstoredValuesOfASecretStayMasked(t *testing.T) {
	t.Parallel()
	p := newPlanting(t, t.TempDir())
	lines := "user = " + p.secret("a first line") + "\nport = 8080\n" + p.secret("a last line")
	expected := base64.StdEncoding.EncodeToString([]byte(p.secret("an expected value")))
	p.plantFiles(map[string]string{"copies.yaml": fmt.Sprintf(scenarioWithCopies, lines, p.secret("a rejected patch"), expected)})
	p.run(exitFailed, "run copies.yaml"+allReports, `data.ini: expected \(hidden\), found \(hidden\)`)
	p.run(exitOK, "show copies.yaml --object ConfigMap", `user = masked-secret`, `port = 8080`)
}
