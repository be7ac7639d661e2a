package bugreport

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

func readFiles(paths []string, o Options) (*BugReport, error) {
	return (&ReportFiles{Paths: paths, Options: o}).Report()
}

// read reads text in which ´ stands for a backquote.
func read(t testing.TB, text string) *BugReport {
	t.Helper()
	r, err := readFiles([]string{"-"}, Options{Stdin: strings.NewReader(strings.ReplaceAll(text, "´", "`"))})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func bodies(r *BugReport) string {
	var all []string
	for _, l := range r.Lines {
		all = append(all, l.Body)
	}
	return strings.Join(all, " | ")
}

func TestParseLine(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{`E0102 15:04:05.000001       7 pod.go:12] cannot sync a/b: boom`, "error|pod.go:12|cannot sync a/b: boom||[]"},
		{`W pod.go:12]   slow <pod>`, "warning|pod.go:12|slow <pod>||[]"},
		{`E0102 15:04:05.1 7 pod.go:12] "Sync failed" err="a \"b\"" pod="a/b"`, `error|pod.go:12|Sync failed|a "b"|[{pod a/b}]`},
		{`I0102 15:04:05.1 7 pod.go:12] ctl/pods "msg"="Synced" "key"="a/b"`, "info|pod.go:12|Synced||[{key a/b}]"},
		{`{"level":"error","ts":1.7e9,"caller":"x/pod.go:12","msg":"Sync failed","n":{"a":1},"error":"boom"}`, `error|pod.go:12|Sync failed|boom|[{n {"a":1}}]`},
		{`{"level":"info", ..., "msg":"Synced","error":"cut of`, "info||Synced|cut of|[]"},
		{`{"time":"2026-01-02T15:04:05Z","level":"WARN","source":{"file":"/x/pod.go","line":12},"msg":"Slow"}`, "warning|pod.go:12|Slow||[]"},
		{`{"log":"I0102 15:04:05.1 7 pod.go:12] Synced\n","stream":"stderr"}`, "info|pod.go:12|Synced||[]"},
		{"2026-01-02T15:04:05Z\tERROR\tsetup\tx/pod.go:12\tSync failed\t{\"error\": \"boom\"}", "error|pod.go:12|Sync failed|boom|[{logger setup}]"},
		{`manager 2026-01-02T15:04:05Z    INFO    ctl.Pod Synced it    {"a": 1}`, "info||Synced it||[{logger ctl.Pod} {a 1}]"},
		{"1.6e+09\tinfo\tSynced", "info||Synced||[]"},
		{`time="2026-01-02T15:04:05Z" level=warning msg="Too slow" error=boom a=1`, "warning||Too slow|boom|[{a 1}]"},
		{`ERRO[0012] Sync failed     error="boom"`, "error||Sync failed|boom|[]"},
		{`[pod/a/b] 2026-01-02T15:04:05.1Z 2026/01/02 15:04:05 INFO Synced a=1`, "info||Synced||[{a 1}]"},
		{`2026/01/02 15:04:05 error creating the pod`, "||error creating the pod||[]"},
		{"\x1b[31mERROR\x1b[0m  Sync failed: boom", "error||Sync failed: boom||[]"},
	} {
		l, ok := ParseLine(c.text)
		if got := fmt.Sprintf("%s|%s|%s|%s|%v", l.Level, l.Caller, l.Message, l.Error, l.Fields); got != c.want || !ok {
			t.Errorf("%s:\n got %s, %v\nwant %s", c.text, got, ok, c.want)
		}
	}
	for _, prose := range []string{"I think that it hangs", "Error: it hangs", "pod.go:12 is where it hangs", "2026-01-02 we upgraded", `"It hangs" he said`, ""} {
		if _, ok := ParseLine(prose); ok {
			t.Errorf("%q is taken for a log line", prose)
		}
	}
}

func TestMarkdown(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"prose", "It fails to sync the pod.\nSee ´pod.go´ and ´kubectl get pods -A´.", ""},
		{"span", "It says ´cannot sync the pod´ and ´INFO done´.", "cannot sync the pod | done"},
		{"bare", "´´´\n$ kubectl get pods\nNAME   READY   STATUS\nweb    1/1     Not running yet\n\ncannot sync the pod\n´´´", "cannot sync the pod"},
		{"source", "´´´go\nsome words in a comment\n´´´\n´´´\nif err := sync(the pod); err != nil {\n´´´", ""},
		{"quote", "> ´´´\n> cannot sync the pod\n> ´´´\nand some more words", "cannot sync the pod"},
		{"indented", "Log:\n\n    cannot sync the pod\n\nand some more words", "cannot sync the pod"},
		{"html", "<details><summary>Log</summary><pre>\nINFO pod &lt;a&gt; is gone\n</pre></details>\n<!--\nINFO an example\n-->", "pod <a> is gone"},
		{"unfenced", "E0102 15:04:05.1 7 pod.go:12] cannot sync the pod today\nThat is all I have.", "cannot sync the pod today"},
		{"klog value", "E0102 15:04:05.1 7 pod.go:12] \"Failed\" err=<\n\tone\n\ttwo\n > pod=\"a\"\nINFO next", "Failed: one\ntwo | next"},
		{"indented JSON", "´´´json\n{\n  \"level\": \"info\",\n  \"msg\": \"Synced\"\n}\n´´´", "Synced"},
		{"newest first", "2026/01/02 10:00:03 c\n2026/01/02 10:00:02 b\n2026/01/02 10:00:01 a", "a | b | c"},
		{"mixed clocks", "2026/01/02 13:00:01 a\n2026/01/02 10:00:02 b\n2026/01/02 07:00:03 c", "a | b | c"},
		{"loop", strings.Repeat("INFO get a-1\nINFO get a-2\nINFO put\n", 5), "get a-1 | put | get a-1 | put"},
	} {
		if got := bodies(read(t, c.text)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

const plainLog = `I0102 15:04:05.000001       7 pod.go:12] the pod default/web-1 is waiting for its volume, which is still attached to another node of the cluster
{"level":"error","ts":"2026-01-02T15:04:06Z","msg":"Reconciler error","controller":"pod","error":"cannot attach the volume of the pod: it is busy"}
2026-01-02T15:04:07Z  ERROR  cannot detach the volume from the node that had it before  {"name": "web-1", "error": "the node does not answer"}
time=2026-01-02T15:04:08Z level=INFO msg="giving up on the pod for now, and trying again later" pod=web-1
`

func TestVariants(t *testing.T) {
	wide := func(bom string, high int) string {
		var b []byte
		for _, u := range utf16.Encode([]rune(bom + plainLog)) {
			b = append(b, byte(u>>(8*high)), byte(u>>(8-8*high)))
		}
		return string(b)
	}
	replace := func(pattern, with string) string { return regexp.MustCompile(pattern).ReplaceAllString(plainLog, with) }
	want := read(t, plainLog)
	if len(want.Lines) != 4 {
		t.Fatalf("got %s, want four lines", bodies(want))
	}
	for name, text := range map[string]string{
		"CRLF": replace("\n", "\r\n"), "CR": replace("\n", "\r"), "BOM": "\ufeff" + plainLog,
		"UTF-16LE": wide("\ufeff", 0), "UTF-16BE": wide("\ufeff", 1), "UTF-16 without BOM": wide("", 0),
		"colours": replace("ERROR|INFO|I0102", "\x1b[1;31m$0\x1b[0m"), "copied colours": replace("ERROR", "^[[31m$0^[[0m"),
		"wrapped at 80": replace("(.{80})(.)", "$1\n$2"), "wrapped at words": replace("(.{1,72})( |\n)", "$1\n"),
		"prefixed": replace("(?m)^.", "[pod/a/b] 2026-01-02T15:04:05.1Z $0"), "quoted": replace("(?m)^.", "> $0"),
		"fenced": "´´´\n" + plainLog + "´´´",
	} {
		if got := bodies(read(t, text)); got != bodies(want) {
			t.Errorf("%s:\n got %s\nwant %s", name, got, bodies(want))
		}
	}
}

func TestPanic(t *testing.T) {
	r := read(t, `panic: runtime error: index out of range [1] with length 1 [recovered]
	panic: runtime error: index out of range [1] with length 1

goroutine 7 [running]:
example.com/lib.HandleCrash()
	/go/lib.go:5 +0x1
panic({0x1, 0x2})
	/go/panic.go:7 +0x2
example.com/m/pkg.(*T[...]).sync(0xc0, {0x1, 0x2})
	/src/t.go:12 +0x3
main.main()
	/src/main.go:3 +0x4

goroutine 8 [select]:
main.other()
	/src/main.go:9 +0x4
`)
	const want = "&{runtime error: index out of range [1] with length 1 [example.com/m/pkg.(*T[...]).sync main.main] [12 3]}"
	if len(r.Lines) != 1 || fmt.Sprint(r.Lines[0].Panic) != want || !r.Lines[0].Severe {
		t.Errorf("got %s with %v, want %s", bodies(r), r.Lines[0].Panic, want)
	}
}

func TestObjects(t *testing.T) {
	const pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n"
	for _, c := range []struct {
		name, text               string
		manifests, dump, leftOut int
	}{
		{"two", pod + "---\n" + pod + "status: {}\n", 2, 0, 0},
		{"no separator", pod + pod + "\nNote: thanks.\n", 2, 0, 0},
		{"live", "$ kubectl get pod a -o yaml\n" + pod + "  uid: u\n  ...\n$ exit", 0, 1, 0},
		{"JSON list", "{\n  \"apiVersion\": \"v1\",\n  \"kind\": \"PodList\",\n  \"items\": [{\"metadata\": {\"name\": \"a\", \"uid\": \"u\"}}]\n}", 0, 1, 0},
		{"cut at a key", pod + "spec:\n  containers:", 0, 0, 1},
		{"cut in a key", pod + "spe", 0, 0, 1},
		{"cut in a string", pod + "spec:\n  nodeName: \"a", 0, 0, 1},
		{"elided", pod + "spec:\n  ...\n  nodeName: a", 0, 0, 1},
		{"cut JSON", "{\n  \"apiVersion\": \"v1\",\n  \"kind\": \"Po", 0, 0, 1},
		{"tabs", pod + "spec:\n\tnodeName: a", 0, 0, 1},
		{"fragment", "spec:\n  replicas: 1", 0, 0, 1},
		{"too large", pod + "data:\n" + strings.Repeat("  k: "+strings.Repeat("v", 4000)+"\n", 1100) + "---\n" + pod, 1, 0, 1},
	} {
		for _, text := range []string{c.text, "´´´\n" + c.text + "\n´´´"} {
			if r := read(t, text); len(r.Manifests) != c.manifests || len(r.Dump) != c.dump || len(r.Problems) != c.leftOut || len(r.Lines) > 0 {
				t.Errorf("%s: got %d manifests, %d live objects, lines %q, problems %v", c.name, len(r.Manifests), len(r.Dump), bodies(r), r.Problems)
			}
		}
	}
}

func TestRedaction(t *testing.T) {
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	r := read(t, `´´´
INFO connecting with plum-in-data and `+encode("plum-in-string")+` as `+encode("user:plum-in-data")+`
INFO using plum-cut-off and plum-applied and plum-in-env
ERROR dial postgres://app:plum-in-url@db:5432/x failed token=plum-token
INFO request {"headers": "Authorization: Bearer plum0bearer", "body": "{\"password\":\"plum nested\"}"}
INFO applied the Secret {"object": {"data":{"k":"`+encode("plum-logged")+`"}}}
INFO key "-----BEGIN EC PRIVATE KEY-----\nplumKeyMaterial\n-----END EC PRIVATE KEY-----"
INFO got &Secret{Data:map[string][]byte{},StringData:map[string]string{a: plum-printed,b: plum-second,},}
INFO have the secret {StringData:map[a:plum-short]}
ERROR failed to get token: secrets "db" not found
panic: bad value plum-in-string
´´´
´´´yaml
apiVersion: v1
kind: Secret
metadata:
  name: db
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: |
      {"apiVersion":"v1","kind":"Secret","stringData":{"old":"plum-applied"}}
data:
  a: `+encode("plum-in-data")+`
  .dockerconfigjson: `+encode(`{"auths":{"r":{"password":"plum-registry"}}}`)+`
stringData:
  b: plum-in-string
  c: "true"
  d: |
    app: web
    mode: Never
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {copy: plum-in-data}, annotations: {DB_PASS: plum-pass, db-pwd: plum-pwd, credentials: plum-both}}
spec:
  automountServiceAccountToken: true
  restartPolicy: Never
  containers:
  - args: [--api-key, plum-flag, --verbose=true, plum-registry]
    env:
    - {name: DB_PASSWORD, value: plum-in-env}
    - {name: SECRET_NAME, value: db}
---
apiVersion: v1
kind: Secret
stringData:
  a: plum-cut-off
  b: "cut
´´´`)
	all, _ := json.Marshal(r)
	text := string(all)
	for _, word := range regexp.MustCompile(`[A-Za-z0-9+/]{8,}`).FindAllString(text, -1) {
		decoded, _ := decodeBase64(word)
		text += "\n" + decoded
	}
	if leaks := regexp.MustCompile(`plum.{0,12}`).FindAllString(text, -1); leaks != nil {
		t.Errorf("the report holds %q", leaks)
	}
	for _, kept := range []string{`failed to get token: secrets \"db\" not found`, `"automountServiceAccountToken":true`, `"name":"SECRET_NAME","value":"db"`, `"restartPolicy":"Never"`, "--verbose=true", encode(`{"auths":{}}`), "@db:5432/x failed"} {
		if !strings.Contains(text, kept) {
			t.Errorf("the report lacks %s", kept)
		}
	}
	if len(r.Lines) != 10 || len(r.Manifests) != 2 || len(r.Problems) != 1 {
		t.Errorf("got %d lines, %d manifests and problems %v", len(r.Lines), len(r.Manifests), r.Problems)
	}
}

func TestRefusals(t *testing.T) {
	dir := t.TempDir()
	huge, packed := filepath.Join(dir, "huge.log"), filepath.Join(dir, "log.gz")
	if err := errors.Join(os.WriteFile(huge, nil, 0o600), os.Truncate(huge, MaxInputBytes+1), os.WriteFile(packed, []byte("\x1f\x8b\x08\x00"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{huge: "limit of 1 GiB", packed: "unpack it", dir: "is a directory", dir + "/none": "no such file", "-": "no standard input"} {
		if _, err := readFiles([]string{path}, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
}

// longLog streams a log in which every other line is a repeat and the last one is an error.
func longLog(size int) (log io.Reader, lines *int) {
	r, w := io.Pipe()
	lines = new(int)
	go func() {
		var chunk []byte
		for written := 0; written < size; written, chunk = written+len(chunk), chunk[:0] {
			for range 100 {
				name := strings.Map(func(r rune) rune { return r + 'a' - '0' }, fmt.Sprint(*lines))
				chunk = fmt.Appendf(chunk, "I0102 15:04:05.000001 7 pod.go:12] the pod default/%s is waiting for its volume, which is attached to another node\n"+
					`{"level":"info","ts":"2026-01-02T15:04:06Z","msg":"Reconciling","controller":"pod","name":"web-%d"}`+"\n", name, *lines)
				*lines += 2
			}
			w.Write(chunk)
		}
		*lines++
		io.WriteString(w, "ERROR the end")
		w.Close()
	}()
	return r, lines
}

func TestLongLog(t *testing.T) {
	log, lines := longLog(2 << 20)
	var progress []int64
	r, err := readFiles([]string{"-"}, Options{Stdin: log, Progress: func(read, _ int64) { progress = append(progress, read) }})
	if err != nil {
		t.Fatal(err)
	}
	counted := r.Omitted
	for _, l := range r.Lines {
		counted += l.Count
	}
	if last := r.Lines[len(r.Lines)-1]; len(r.Lines) > MaxLines || counted != *lines || last.Message != "the end" {
		t.Errorf("kept %d lines, the last %q, and counted %d of %d", len(r.Lines), last.Text, counted, *lines)
	}
	if len(progress) < 2 || !slices.IsSorted(progress) {
		t.Errorf("progress was %v", progress)
	}
	if got := bodies(read(t, "INFO a\n"+strings.Repeat("x", 3*maxLineBytes)+"\nINFO b")); got != "a | b" {
		t.Errorf("around a very long line, got %.40q", got)
	}
}

// BenchmarkRead reports the memory that the process takes from the system for a log of 200 MB.
func BenchmarkRead(b *testing.B) {
	b.SetBytes(200e6)
	for b.Loop() {
		log, _ := longLog(200e6)
		if _, err := readFiles([]string{"-"}, Options{Stdin: log}); err != nil {
			b.Fatal(err)
		}
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.Sys)/1e6, "peak-MB")
}

func FuzzRead(f *testing.F) {
	reports, _ := filepath.Glob("../../../../fixtures/examples/reports/*.md")
	for _, path := range reports {
		text, _ := os.ReadFile(path)
		f.Add(string(text))
	}
	f.Add(plainLog)
	f.Fuzz(func(t *testing.T, text string) {
		ParseLine(text)
		r, err := readFiles([]string{"-"}, Options{Stdin: strings.NewReader(text)})
		if err != nil {
			return
		}
		for _, l := range r.Lines {
			if l.Count < 1 || l.Origin.Line < 1 || strings.ContainsAny(l.Text, "\x1b\r\n") {
				t.Errorf("got %+v", l)
			}
		}
		if _, err := json.Marshal(r); err != nil {
			t.Error(err)
		}
	})
}
