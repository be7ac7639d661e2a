package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// actAsStartedProgram runs in a program that the operator has started, without the hooks of a pod.
func actAsStartedProgram() {
	for _, network := range []string{"TCP", "UDP"} {
		if c, err := net.Dial(map[string]string{"TCP": "tcp", "UDP": "udp"}[network], os.Getenv(network)); err == nil {
			fmt.Fprint(c, "from a started program")
		}
	}
	_ = os.WriteFile(scratch("from-program"), nil, 0o600)
	_ = os.Remove(scratch("victim"))
	for _, dir := range []string{os.TempDir(), os.Getenv("HOME")} {
		_ = os.WriteFile(filepath.Join(dir, "output"), []byte("written"), 0o600)
	}
	fmt.Print("read:", content(scratch("kubeconfig")), content(scratch("home", ".kube", "config")), os.Getenv("CLOUD_TOKEN"))
	syscall.Exit(3)
}

func usePrograms() {
	test := must(os.FindProcess(must(strconv.Atoi(os.Getenv("TEST_PID")))))
	expect(test.Signal(syscall.Signal(0)) != nil, "that the host's processes are absent")
	self, args := must(os.Executable()), []string{"self", "started"}
	expect(errors.Is(syscall.Exec(self, args, os.Environ()), syscall.EPERM), "that the process is not replaced")

	output := must(os.CreateTemp("", "")) // virtual time would advance during the wait for a pipe
	defer output.Close()
	cmd := exec.Command(self, "started")
	cmd.Stdout = output
	err := cmd.Run()
	out := content(output.Name())
	process, err2 := os.StartProcess(self, args, &os.ProcAttr{})
	pid, err3 := syscall.ForkExec(self, args, &syscall.ProcAttr{Env: os.Environ()})
	if os.Getenv("VMREPLAY_PROGRAMS") == "refused" {
		expect(errors.Is(err, syscall.EPERM) && errors.Is(err2, syscall.EPERM) && errors.Is(err3, syscall.EPERM), "no program", err, err2, err3)
		return
	}
	expect(fmt.Sprint(out, " ", err) == "read: exit status 3", "a program that finds no credential", out, err)
	expect(must(must(process, err2).Wait()).ExitCode() == 3, "the program's status")
	must(syscall.Wait4(must(pid, err3), nil, 0, nil))
	for _, dir := range []string{os.TempDir(), os.Getenv("HOME")} {
		expect(content(filepath.Join(dir, "output")) == "written", "the program's file in "+dir)
	}
	err = exec.Command(scratch("missing")).Run()
	expect(errors.Is(err, fs.ErrNotExist), "a missing program", err)
	sleeper := exec.Command("sleep", "1000")
	expect(errors.Join(sleeper.Start(), sleeper.Process.Kill()) == nil && sleeper.Wait() != nil, "that a started program can be killed")
}
