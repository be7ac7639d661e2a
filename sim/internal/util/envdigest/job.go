package envdigest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file leaves out of a value what differs between any two jobs of a CI system.

// A ShardJob is the job that runs one shard.
type ShardJob struct {
	// Index counts from 1 to Count.
	Index, Count int
	// Checkout is the folder of the code under test.
	Checkout string

	// known holds the results of Of, because most suites of a module read the same variables.
	known map[[2]string]string
}

// ofMachine holds the variables that the system or the launcher of a test sets anew for each job.
var ofMachine = strings.Fields(`_ HOME HOSTNAME KUBECONFIG LOGNAME OLDPWD PATH PWD SHLVL TMPDIR USER GINKGO_LIFELINE_FD GINKGO_LIFELINE_ID`)

// ofRuntime holds the variables that change a test although no call of os.Getenv shows them: Go's runtime reads them earlier.
var ofRuntime = []string{"GODEBUG", "TZ"}

// Digests returns the digests of the variables that a test has read. env has an entry NAME=value for each that is set.
func (j *ShardJob) Digests(read, env []string) VariableDigests {
	values := map[string]string{}
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value
	}
	all := VariableDigests{}
	for _, name := range slices.Concat(read, ofRuntime) {
		value, isSet := values[name]
		switch {
		case name == "" || strings.HasPrefix(name, "VMREPLAY_") || slices.Contains(ofMachine, name):
		case isSet:
			all[name] = j.digestsOf(name, value)
		default:
			all[name] = unset
		}
	}
	return all
}

// pathOfJob stands for each path that belongs to the job.
const pathOfJob = "path"

func (j *ShardJob) digestsOf(name, value string) string {
	value = j.withoutCheckout(value)
	if j.isPathOfJob(value) {
		// The folder of envtest's servers is named for their version.
		if version := serversFolder.FindStringSubmatch(value); version != nil {
			return j.digestOf(name, version[1])
		}
		return pathOfJob
	}
	digests := []string{j.digestOf(name, value)}
	for _, form := range j.withoutShardNumber(name, value) {
		digests = append(digests, j.digestOf(name, form))
	}
	return strings.Join(digests, " ")
}

var serversFolder = regexp.MustCompile(`/v?(\d+\.\d+)\.\d+-[a-z]+-[a-z0-9]+/?$`)

func (j *ShardJob) digestOf(name, value string) string {
	if j.known == nil {
		j.known = map[[2]string]string{}
	}
	key := [2]string{name, value}
	if j.known[key] == "" {
		j.known[key] = Of(name, value)
	}
	return j.known[key]
}

// root returns the top folder of the repository that has the checkout, or else the checkout.
func (j *ShardJob) root() string {
	for dir := j.Checkout; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return j.Checkout
}

// withoutCheckout makes the paths in the repository relative, apart from those in a temporary folder there.
func (j *ShardJob) withoutCheckout(value string) string {
	root := j.root()
	if temporary := os.TempDir(); isBelow(temporary, root) && isBelow(value+"/", temporary) {
		return value
	}
	if value == root {
		return "."
	}
	return strings.ReplaceAll(value, root+"/", "./")
}

// foldersOfJob holds the variables that name a job's home, its temporary folders and its caches.
var foldersOfJob = strings.Fields(`HOME TMPDIR RUNNER_TEMP XDG_RUNTIME_DIR XDG_CACHE_HOME RUNNER_TOOL_CACHE GOCACHE GOMODCACHE GOPATH`)

// isPathOfJob reports whether a value is a folder above the checkout, or a path in one of the job's own folders. Any other path
// is a setting, whether or not it exists.
func (j *ShardJob) isPathOfJob(value string) bool {
	path := filepath.Clean(strings.TrimPrefix(value, "unix://"))
	if !filepath.IsAbs(path) {
		return false
	}
	isInFolder := func(name string) bool { return isBelow(path+"/", os.Getenv(name)) }
	return isBelow(j.Checkout, path) || isBelow(path+"/", "/tmp") || slices.ContainsFunc(foldersOfJob, isInFolder)
}

func isBelow(path, folder string) bool {
	return folder != "" && strings.HasPrefix(path, filepath.Clean(folder)+"/")
}

var (
	digitRun = regexp.MustCompile(`\d+`)
	// aboutShards matches SHARD, CI_NODE_INDEX, BUILDKITE_PARALLEL_JOB and out/shard-2.xml.
	aboutShards = regexp.MustCompile(`(?i)shard|index|job`)
)

// withoutShardNumber returns the forms of a value in which a mark replaces the number of the shard, counted from 1 or from 0.
// The variable must also say that it is about shards, because FEATURE=0 and FEATURE=1 would pass for the numbers of two shards.
func (j *ShardJob) withoutShardNumber(name, value string) (forms []string) {
	if value == fmt.Sprintf("%d/%d", j.Index, j.Count) {
		return []string{"\x00"}
	}
	if !aboutShards.MatchString(name + "=" + value) {
		return nil
	}
	for first, number := range []int{j.Index - 1, j.Index} {
		for _, at := range digitRun.FindAllStringIndex(value, -1) {
			if value[at[0]:at[1]] == strconv.Itoa(number) {
				forms = append(forms, fmt.Sprintf("%s\x00%d%s", value[:at[0]], first, value[at[1]:]))
			}
		}
	}
	return forms
}
