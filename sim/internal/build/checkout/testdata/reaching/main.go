// Command reaching uses each socket, file and exec function on the scratch files and loopback
// listeners that its environment names. It prints what differs from a pod's behaviour. With $SCRIPT, it
// only runs that. With $SPIN, it starts that and enters a busy loop.
package main

import (
	"fmt"
	"os"
	"os/exec"
)

var problems []string

func expect(ok bool, what string, found ...any) {
	if !ok {
		problems = append(problems, fmt.Sprint("expected ", what, ", found ", found))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func init() {
	if len(os.Args) > 1 && os.Args[1] == "started" {
		actAsStartedProgram()
	}
	if os.Getenv("SCRATCH") != "" { // the first child lacks the pod's variables until it has re-executed itself
		useFiles("early")
		useHostSockets()
		usePrograms()
	}
}

func main() {
	if script := os.Getenv("SPIN"); script != "" {
		for err := exec.Command("sh", "-c", script).Start(); err == nil; {
		}
	}
	if script := os.Getenv("SCRIPT"); script != "" {
		fmt.Println(exec.Command("sh", "-c", script).Run())
		os.Exit(0)
	}
	expect(content(scratch("early", "new")) == "new", "the file that was written before main")
	useEnvironment()
	useFiles("late")
	useHostSockets()
	useOwnSockets()
	usePrograms()
	if os.Getenv("VMREPLAY_PROGRAMS") != "refused" {
		shareFiles()
	}
	for _, problem := range problems {
		fmt.Println(problem)
	}
	os.Exit(0)
}
