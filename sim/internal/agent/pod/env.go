package pod

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// clusterEnv holds the variables by which a program in a pod finds its API server.
var clusterEnv = map[string]string{"KUBERNETES_SERVICE_HOST": network.APIHost, "KUBERNETES_SERVICE_PORT": "443"}

// envAccount names the directory that holds the service account files until main has mounted them.
// Some packages create a Kubernetes client during initialization. The patched package os reads this
// variable.
const envAccount = "VMREPLAY_ACCOUNT"

var sharedCertificate = sync.OnceValues(func() (certificate string, err error) {
	certificate, _, err = selfSigned([]string{network.APIHost})
	return certificate, err
})

// Prepare writes the service account files and the home to the child's directory, and adds the
// variables that an in-cluster client needs to env.
func Prepare(env []string, folder string) ([]string, error) {
	certificate, err := sharedCertificate()
	err = cmp.Or(err, makeHome(folder))
	for name, text := range accountFiles("default", certificate) {
		err = cmp.Or(err, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	for _, name := range slices.Sorted(maps.Keys(clusterEnv)) {
		env = append(env, name+"="+clusterEnv[name])
	}
	return append(env, envAccount+"="+folder), err
}

// makeHome creates the pod's home among the private copies of a child.
func makeHome(private string) error {
	return os.MkdirAll(filepath.Join((&mounts{private: private}).copies(), podHome), 0o700)
}

// envReexeced marks a process that has re-executed itself, so that it does not do so again.
const envReexeced = "VMREPLAY_BORN"

// envArgs holds the pod's arguments, for programs that parse their flags during package
// initialization.
const envArgs = "VMREPLAY_ARGS"

// envPodNames lists the variables that the pod sets, with "=" between them. Any other is the shell's.
const envPodNames = "VMREPLAY_POD_NAMES"

// ExpectedEnv returns the variables that a child which starts with env will probably ask for in its hello frame, or nil. A child
// that has them from its start need not re-execute itself, which would initialize all its packages a second time.
func ExpectedEnv(env []string) (expected []string) {
	pod, err := agent.PodGivenTo(func(name string) string { return lastValue(env, name) })
	if err != nil { // the binding describes the pod itself
		return nil
	}
	return asPairs(environmentOf(&pod))
}

// lastValue returns the value of a variable, of which the last entry applies.
func lastValue(env []string, name string) string {
	for _, variable := range slices.Backward(env) {
		if value, is := strings.CutPrefix(variable, name+"="); is {
			return value
		}
	}
	return ""
}

func asPairs(env map[string]string) (pairs []string) {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		pairs = append(pairs, name+"="+env[name])
	}
	return pairs
}

// reexecWithEnv re-executes the process if it lacks the pod's environment, which packages may read
// before main. The parent learns the environment from the hello frame and starts later children
// with it.
func reexecWithEnv(p *agent.Pod) {
	if !self.IsChild() {
		return
	}
	env, lacking := environmentOf(p), false
	defer func(hook func(string)) { getenvHook = hook }(getenvHook)
	getenvHook = nil // these reads are not the program's
	for _, name := range slices.Sorted(maps.Keys(env)) {
		value, set := os.LookupEnv(name)
		lacking = lacking || !set || value != env[name]
	}
	self.PodEnv = append(self.PodEnv, asPairs(env)...)
	program, err := os.Executable()
	if err != nil || !lacking || os.Getenv(envReexeced) != "" {
		return // without the re-exec, mountPod still sets the environment before main
	}
	// Remove the old values, because the first of two duplicates would win, and those that ExpectedEnv has got wrong.
	expected := strings.Split(os.Getenv(envPodNames), "=")
	rest := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		_, is := env[name]
		return is || slices.Contains(expected, name)
	})
	if podFiles != nil {
		// The packages are initialized again, and must find the files as any later child does.
		_ = cmp.Or(os.RemoveAll(podFiles.copies()), makeHome(podFiles.private))
	}
	execHook = nil
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	ipc.DieWithParent()
	_ = syscall.Exec(program, os.Args, slices.Concat(rest, self.PodEnv, []string{envReexeced + "=1"})) // on failure, mountPod still sets the environment
}

// environmentOf returns the container's environment without the Go runtime settings, which the run
// controls.
func environmentOf(p *agent.Pod) map[string]string {
	env := map[string]string{"HOSTNAME": agent.PodName} // matches the patched os.Hostname
	maps.Copy(env, p.Env)
	maps.Copy(env, clusterEnv)
	for _, name := range []string{"GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT"} {
		delete(env, name)
	}
	env[envPodNames] = strings.Join(slices.Sorted(maps.Keys(env)), "=")
	env[envArgs] = strings.Join(p.Args, "\x1f")
	return env
}
