package checkout

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// ownMain does what an operator's main function typically does besides running controllers.
const ownMain = `package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

func get(url string) string {
	resp, err := http.Get(url)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return string(text)
}

// keptAlive enables keep-alive, as many programs copied from older versions of net/http.
type keptAlive struct{ *net.TCPListener }

func (l keptAlive) Accept() (net.Conn, error) {
	c, err := l.AcceptTCP()
	if err == nil {
		err = c.SetKeepAlive(true)
	}
	return c, err
}

// reaches is true if the host's network is reachable during package initialization.
var reaches = func() bool {
	l, _ := net.Listen("tcp", "localhost:0")
	defer l.Close()
	_, refused := net.Dial("tcp", l.Addr().String())
	return refused == nil
}()

func main() {
	mode := flag.String("mode", "", "")
	flag.Parse()
	if reaches {
		fmt.Println("want no network before main, found the host's")
	}
	// Programs watch their certificates for changes.
	if events, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK); err == nil {
		go os.NewFile(uintptr(events), "events").Read(make([]byte, 4096))
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	namespace, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	settings, err2 := os.ReadFile("/etc/operator/settings")
	if os.Args[0] != "/bin/operator" {
		fmt.Println("want the container's command, found", os.Args[0])
	}
	name, _ := os.Hostname()
	if its := os.Getenv("HOSTNAME"); its != name {
		fmt.Println("want the name of the pod, found", its)
	}
	_, err3 := os.Stat(os.TempDir() + "/k8s-webhook-server/serving-certs/tls.crt")
	if left, err := os.ReadDir("/data"); err != nil || len(left) > 0 {
		fmt.Println("want an empty directory, found", left, err)
	}
	if full, err := net.LookupCNAME("kubernetes.default.svc"); full != "kubernetes.default.svc.cluster.local." {
		fmt.Println("want the API server's name in the cluster's domain, found", full, err)
	}
	if resolver, err := os.ReadFile("/etc/resolv.conf"); !strings.HasPrefix(string(resolver), "search system.svc.cluster.local ") {
		fmt.Println("want the search list of a pod, found", string(resolver), err)
	}
	fmt.Println(*mode, name, string(namespace), string(settings), err, err2, err3)
	http.HandleFunc("/ready", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "I am ready") })
	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		panic(err)
	}
	go http.Serve(keptAlive{listener.(*net.TCPListener)}, nil)
	time.Sleep(time.Hour)
	fmt.Println(get("http://localhost:8080/ready"))
	fmt.Println(get("https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + "/api/v1/pods"))
	fmt.Println(get("https://cloud.example.com/disks"))
	_, err = net.Dial("tcp", "database.example.com:5432")
	fmt.Println(err)
	fmt.Println("{\"level\":\"error\",\"ts\":5,\"msg\":\"failed\",\"error\":\"no disk\",\"namespace\":\"a\",\"name\":\"b\",\"try\":2}")
	log.SetFlags(0)
	log.Fatal("the end")
}
`

const mainBinding = `package main

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestMainOfOperator(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"p": lockstep.Main(main, lockstep.Pod{
		Command: "/bin/operator", Args: []string{"--mode=fast"}, Namespace: "system", Files: map[string]string{"/etc/operator/settings": "color: red", "/data/": ""},
		Services: map[string]string{"hooks.system.svc:443": "9443", "other.system.svc:443": "9443", "given.system.svc:443": "9444"},
	})})
}
`

// A podEngine answers all requests and records what the process does until it exits.
type podEngine struct {
	started  bool
	log      []string
	restarts int // how many times to restart the program
}

func (s *podEngine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	if !s.started {
		s.started = true
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "p"}}, Until: 4 * time.Hour}
	}
	turn := protocol.Turn{Until: 4 * time.Hour, Done: now >= 4*time.Hour}
	for _, a := range arrivals {
		switch a.Kind {
		case protocol.Request:
			s.log = append(s.log, a.Method+" "+a.System+a.Path)
			answer := protocol.Action{Kind: protocol.Respond, ID: a.ID, Status: 200, Body: []byte("no pods")}
			if a.System != "" {
				answer = protocol.Action{Kind: protocol.Fail, ID: a.ID, Error: protocol.Refused}
			}
			turn.Actions = append(turn.Actions, answer)
		case protocol.Exit:
			s.log = append(s.log, "ended: "+a.Text)
			if turn.Done = s.restarts == 0; !turn.Done {
				s.restarts--
				turn.Actions = append(turn.Actions, protocol.Action{Kind: protocol.Stop, Process: "p"}, protocol.Action{Kind: protocol.Start, Process: "p"})
			}
		default:
			s.log = append(s.log, fmt.Sprintf("%s %s: %s", a.Op, a.Key, a.Text))
		}
	}
	return turn
}

// operatorWith builds a source tree that has only a main function.
func operatorWith(t *testing.T, main string) (dir string, s *Subject) {
	t.Helper()
	dir = testfiles.New(t, map[string]string{"go.mod": tinyMod, "cmd/main.go": main, "binding.go.txt": mainBinding})
	s = open(t, Config{Tree: Tree{Dir: dir, Package: "./cmd"}, Binding: filepath.Join(dir, "binding.go.txt"), Cache: t.TempDir()})
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	return dir, s
}

// A program that parses its flags before main sees the pod's flags, not the test binary's.
func TestFlagsBeforeMain(t *testing.T) {
	early := strings.NewReplacer("func main() {\n\tmode := flag.String(\"mode\", \"\", \"\")\n\tflag.Parse()\n",
		"var mode = flag.String(\"mode\", \"\", \"\")\n\nfunc init() { flag.Parse() }\n\nfunc main() {\n").Replace(ownMain)
	_, s := operatorWith(t, early)
	var engine podEngine
	report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
	if !report.Clean() || len(engine.log) == 0 || engine.log[0] != "info : fast pod system color: red <nil> <nil> <nil>" {
		t.Errorf("want the pod's mode, got %+v and %v", report, engine.log)
	}
}

// A program's own main function sees a pod's environment and runs deterministically.
func TestOwnMain(t *testing.T) {
	_, s := operatorWith(t, ownMain)
	want := []string{
		"info : fast pod system color: red <nil> <nil> <nil>",
		"info : I am ready",
		"GET /api/v1/pods",
		"info : no pods",
		"GET cloud.example.com/disks",
		`info : Get "https://cloud.example.com/disks": dial tcp: connect: connection refused`,
		"CONNECT database.example.com:5432/",
		"info : dial tcp: connect: connection refused",
		"info : the end", // log lines of the same instant are sorted
		"error a/b: failed: no disk try=2",
		"ended: exit status 1",
	}
	for range 3 {
		var engine podEngine
		report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
		if diff := cmp.Diff(want, engine.log); diff != "" || !report.Clean() {
			t.Errorf("want a clean report, got %+v, and (-want +got)\n%s", report, diff)
		}
	}
	// Flags can be registered only once per process, so each restart gets a new process.
	engine := podEngine{restarts: 2}
	report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
	if diff := cmp.Diff(slices.Concat(want, want, want), engine.log); diff != "" || !report.Clean() {
		t.Errorf("started three times: want a clean report, got %+v, and (-want +got)\n%s", report, diff)
	}
}

const panickingMain = `package main

import (
	"errors"
	"fmt"
	"time"
)

func main() {
	fmt.Println("begins", time.Now().Year())
	panic(errors.New("no disk"))
}
`

// An explicit panic in main counts as an exit that expects a restart. A runtime error counts as a
// crash.
func TestMainThatPanics(t *testing.T) {
	for cause, want := range map[string]string{
		`errors.New("no disk")`: "info : begins 2030\ninfo : panic: no disk\nended: exit status 2",
		`[]error{errors.New("no disk")}[time.Now().Year()]`: " : the process ended: exit status 2\n" +
			"panic: runtime error: index out of range [2030] with length 1\n\ngoroutine N [running, synctest bubble N]:\ntiny.example/cmd.main()",
	} {
		_, s := operatorWith(t, strings.Replace(panickingMain, `errors.New("no disk")`, cause, 1))
		var engine podEngine
		report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
		got := regexp.MustCompile(`(goroutine|bubble) \d+`).ReplaceAllString(strings.Join(engine.log, "\n"), "$1 N")
		if !report.Clean() || !strings.HasPrefix(got, want) {
			t.Errorf("panic(%s): want a clean report, got %+v; want\n%s\ngot\n%s", cause, report, want, got)
		}
	}
}

const watchingMain = `package main

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

func main() {
	const dir = "/etc/operator"
	_, err := os.Stat(dir)
	events, err2 := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
	_, err3 := syscall.InotifyAddWatch(events, dir, syscall.IN_CREATE)
	heard := make(chan time.Time, 1000)
	go func() {
		f := os.NewFile(uintptr(events), "events")
		for _, err := f.Read(make([]byte, 4096)); err == nil; _, err = f.Read(make([]byte, 4096)) {
			heard <- time.Now()
		}
	}()
	fmt.Println(err, err2, err3)
	os.WriteFile("left-behind", nil, 0o600)
	os.Remove("main.go")
	late := 0
	for i := range 300 {
		at := time.Now()
		os.WriteFile(fmt.Sprint(dir, "/", i), nil, 0o600)
		time.Sleep(time.Second)
		if len(heard) != 1 || !(<-heard).Equal(at) {
			late++
		}
	}
	fmt.Println("late:", late)
	os.Exit(0)
}
`

// A program gets file events at the virtual time of the change, also in mounted directories.
func TestFileEvents(t *testing.T) {
	dir, s := operatorWith(t, watchingMain)
	var engine podEngine
	report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
	if !report.Clean() || !slices.Equal(engine.log, []string{"info : <nil> <nil> <nil>", "info : late: 0", "ended: exit status 0"}) {
		t.Errorf("want each file event at once, got %+v and %v", report, engine.log)
	}
	// Writes and removals outside its mounts affect only private copies.
	if left, err := filepath.Glob(filepath.Join(dir, "cmd/*")); err != nil || len(left) != 1 {
		t.Errorf("want the tree as it was, found %v, %v", left, err)
	}
}
