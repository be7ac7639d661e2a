// Command slowstart takes long to initialize, and prints what a copy of a process could get wrong. $CASE selects a further behaviour.
package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

var (
	initializedBy = os.Getpid()
	// earlyFile is a path that the initialization has stored.
	earlyFile = filepath.Join(os.TempDir(), "early")
	requests  = make(chan chan string)
)

func init() {
	var used syscall.Rusage
	for time.Duration(used.Utime.Nano()+used.Stime.Nano()) < 200*time.Millisecond {
		syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	}
	os.WriteFile(earlyFile, []byte("from init"), 0o640)
	if os.Getenv("CASE") == "descriptor" {
		syscall.Dup(syscall.Stdin)
	}
	go func() {
		runtime.LockOSThread()
		for answer := range requests {
			answer <- "from a locked thread"
		}
	}()
}

func main() {
	fmt.Println("is a copy:", os.Getpid() != initializedBy)
	info, _ := os.Stat(earlyFile)
	text, _ := os.ReadFile(earlyFile)
	fmt.Println(string(text), info.Mode())
	os.WriteFile(earlyFile, []byte("from main"), 0)
	fmt.Println(os.Mkdir("/var/lib/slowstart", 0o700))

	answer := make(chan string)
	requests <- answer
	fmt.Println(<-answer)
	runtime.GC()
	time.Sleep(time.Minute)
	for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
		fmt.Print(key, rand.IntN(100))
	}
	fmt.Println()

	switch os.Getenv("CASE") {
	case "program":
		printed, err := exec.Command("cat", earlyFile).Output()
		fmt.Println(string(printed), err)
	case "raw write":
		fmt.Println(syscall.Mkdir(earlyFile+"-raw", 0o700))
	case "exit":
		syscall.Exit(7)
	case "spin":
		for err := exec.Command("sleep", "1000").Start(); err == nil; {
		}
	}
}
