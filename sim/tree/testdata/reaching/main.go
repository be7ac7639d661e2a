// Command reaching uses each socket, file and exec function on the scratch files and loopback
// listeners that its environment names. It prints what differs from a pod's behaviour.
package main

import (
	"fmt"
	"os"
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
	expect(content(scratch("early", "new")) == "new", "the file that was written before main")
	useEnvironment()
	useFiles("late")
	useHostSockets()
	useOwnSockets()
	usePrograms()
	for _, problem := range problems {
		fmt.Println(problem)
	}
	os.Exit(0)
}
