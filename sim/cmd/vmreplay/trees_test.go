package main

import (
	"bufio"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// Controllers from two Go modules run deterministically in one cluster, while the patches of one
// are varied.
func TestSeveralTrees(t *testing.T) {
	shareBuildCache(t)
	const trees, scenario = "testdata/trees/trees.yaml", "testdata/trees/copied.yaml"
	code, out, err := call(t, "matrix", scenario, "--trees", trees)
	if code != exitOK || !strings.Contains(out, "copied  red   green") || !strings.HasPrefix(out, "maker ") {
		t.Errorf("want the copy blue with the patch only, got %d\n%s%s", code, out, err)
	}
	if code, out, err := call(t, "run", scenario, "--trees", trees, "--repeat", "200"); code != exitOK {
		t.Errorf("want 200 equal runs, got %d\n%s%s", code, out, err)
	}
	answers(t, "run "+scenario+" --trees "+trees, exitOK, "running the tree with all its patches")
	for _, wrong := range []struct{ old, new, text string }{
		{"tree: copier", "tree: copyer", `copied.yaml:7:5: testdata/trees/trees.yaml: unknown tree "copyer" (did you mean "copier"?)`},
		{"tree: copier, program: controller", "tree: copier, program: copier", `copied.yaml:7:5: expected a process that testdata/trees/binding_test.go.txt serves (controller), found "copier"`},
		{"name: copier", "name: maker", `copied.yaml:7:12: the process "maker" is declared twice`},
		{"tree: maker", "tree: copier, variant: al", `unknown patch set "al"`},
	} {
		text, problem := os.ReadFile(scenario)
		if problem != nil {
			t.Fatal(problem)
		}
		path := filepath.Join(t.TempDir(), "copied.yaml")
		if err := os.WriteFile(path, []byte(strings.Replace(string(text), wrong.old, wrong.new, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, err := call(t, "run", path, "--trees", trees); code != exitBadInput || out != "" || !strings.Contains(err, wrong.text) {
			t.Errorf("%s: want exit code 2 and %q, got %d\n%s%s", wrong.new, wrong.text, code, out, err)
		}
	}
}

// The example names three checkouts beside the repository, and its scenarios are valid without them.
func TestRealControllersTogether(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{"fixtures/together", "scenarios/together"} {
		if err := os.CopyFS(filepath.Join(dir, "vmreplay", folder), os.DirFS(filepath.Join("../../..", folder))); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(dir, "vmreplay/fixtures/together"))
	answers(t, "validate --real none", exitOK, "scenarios are valid")
	answers(t, "run", exitBadInput, "the real neighbour deckhouse of the project file: expected a checkout of Deckhouse", "../../../virtualization")
	answers(t, "run --real kubevirt", exitBadInput, "expected a checkout of KubeVirt", "../../../kubevirt")
}

// Invalid combinations of trees are rejected before the build; these trees would not compile.
func TestInvalidTrees(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/trees")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	if err := os.CopyFS("others", os.DirFS("patches")); err != nil {
		t.Fatal(err)
	}
	const head = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\n"
	for name, text := range map[string]string{
		"copier/ctl/broken.go": "package ctl\n\nvar _ = undefined\n",
		"vmreplay.yaml": `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: copier, dir: copier, package: ./ctl, binding: binding_test.go.txt}
  - {name: one, dir: maker, package: ./ctl, binding: binding_test.go.txt, patches: 'patches/*.diff'}
  - {name: other, dir: maker, package: ./ctl, binding: binding_test.go.txt, patches: 'others/*.diff'}
`,
		"three.yaml": head + "metadata: {name: three}\ncontrollers: [{name: a, tree: copier, program: controller}, {name: b, tree: one, program: controller}, {name: c, tree: other, program: controller}]\n",
		"model.yaml": head + "metadata: {name: model}\ncontrollers: [{name: absent, type: kube-ovn}]\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"run three.yaml": "patches of the tree other change this file",
		"run model.yaml --tree copier --as none=none": `serves (controller), found "absent": to give a process another name, set its program, as in {name: absent, program: controller}`,
		"run three.yaml --tree copeir":                `unknown tree "copeir" (did you mean "copier"?)`,
		"run three.yaml --tree one":                   "the scenario varies the patches of the tree copier, and the command those of one",
		"validate three.yaml --trees trees.yaml":      `three.yaml:4:61: trees.yaml: unknown tree "one"`,
	} {
		if code, out, err := call(t, strings.Fields(args)...); code != exitBadInput || !strings.Contains(err, want) {
			t.Errorf("%s: want exit code 2 and %q, got %d\n%s%s", args, want, code, out, err)
		}
	}
}

// One tree's process is killed in its tenth run. The search names it and finishes, and the other
// tree keeps its process.
func TestTreeKilledInASearch(t *testing.T) {
	// A binding's files are private, so each process reports through a socket. It uses system calls, which no clock affects.
	const fate = `package ctl

import ("os"; "strconv"; "syscall")

var runs int

func tell(news string) (isFirst bool) {
	port, _ := strconv.Atoi(os.Getenv("PORT_OF_TEST"))
	socket, _ := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	defer syscall.Close(socket)
	syscall.Connect(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port})
	syscall.Write(socket, []byte(news+"\n"))
	answer := []byte{0}
	syscall.Read(socket, answer)
	return answer[0] == 1
}

func live(process string) {
	if runs++; runs == 1 {
		tell(process)
	}
	if runs == 10 && process == "copier" && tell("tenth run") {
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
}
`
	port, counts := countLines(t)
	t.Setenv("PORT_OF_TEST", strconv.Itoa(port))
	inTrees(t, map[string]string{"binding_test.go.txt": editedBinding(t, "live(env.Process())"), "maker/ctl/fate.go": fate, "copier/ctl/fate.go": fate})
	answers(t, "explore copied.yaml --trees trees.yaml --jobs 1 --budget 30", exitInconclusive, "while it was running copier", "30 schedules")
	found := counts()
	for process, want := range map[string]int{"maker": 2, "copier": 3} { // the plain run has processes of its own
		if found[process] != want {
			t.Errorf("want %d processes of %s, found %v", want, process, found)
		}
	}
}

// countLines serves a port on loopback. Each connection sends a line, and gets a byte with the count of that line so far.
// counts ends the server.
func countLines(t *testing.T) (port int, counts func() map[string]int) {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	result := make(chan map[string]int, 1)
	go func() {
		seen := map[string]int{}
		for {
			connection, err := listener.Accept()
			if err != nil {
				result <- seen
				return
			}
			line, _ := bufio.NewReader(connection).ReadString('\n')
			line = strings.TrimSpace(line)
			seen[line]++
			connection.Write([]byte{byte(seen[line])})
			connection.Close()
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port, func() map[string]int {
		listener.Close()
		return <-result
	}
}
