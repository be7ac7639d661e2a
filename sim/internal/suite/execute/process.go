package execute

import (
	"cmp"
	"debug/buildinfo"
	"encoding/json"
	"go/token"
	"hash/fnv"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/listeners"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// envProfile names a folder for the profiles of all processes: see docs/contributing/testing.md.
const envProfile = "VMREPLAY_PROFILE"

// envHostname is what the patched os.Hostname returns. Without it, the hook with which the cache sees writes would give the
// suite the name of a pod.
const envHostname = "VMREPLAY_HOSTNAME"

// commandOf returns the command that starts the test binary as a child. The caller must release the confinement, even after an error.
func commandOf(c *suite.Invocation, j journal) (*exec.Cmd, confinement, error) {
	seed := strconv.FormatInt(int64(c.Seed), 10)
	s := wire.BinarySettings{
		Args: c.Args.Without("test.cpuprofile"), Start: c.Start, FirstPort: firstPort(c),
		Seed:               c.ProcessSeed(),
		MapOrderPerInstant: c.MapOrderPerInstant,
		NoFastPaths:        c.NoFastPaths,
		InputLog:           c.InputLog,
		Share:              c.Share,
		Machine:            c.Machine(),
		Computing:          c.Computing,
		Defaults:           map[string]string{"ginkgo.seed": seed, "test.parallel": strconv.Itoa(suite.DefaultParallel)},
		Unset:              []string{wire.EnvSettings, wire.EnvHost, "VMREPLAY_CHILD", envProfile, protocol.EnvVisits, diskcache.EnvUserTempDir},
	}
	if c.Args.Value("test.shuffle") == "on" {
		s.Args = suite.Args(s.Args).With("test.shuffle", seed)
	}
	if c.Plan != nil {
		s.Search = searchSettings(c.Plan)
		setSearchDefaults(s.Defaults, s.Search)
	}
	if r := runnerOf(c.Args); r != nil {
		s.Runner = r.address
	}
	if folder := os.Getenv(envProfile); folder != "" && c.IsFirstRun() { // the agent's own profile would be lost at os.Exit
		s.CPUProfile = filepath.Join(folder, "suite-"+strconv.Itoa(os.Getpid())+".cpu")
	}
	if profile := c.Args.Value("test.cpuprofile"); profile != "" && c.IsFirstRun() {
		s.CPUProfile = profile
		if !filepath.IsAbs(profile) {
			s.CPUProfile = filepath.Join(c.Args.Value("test.outputdir"), profile)
		}
	}
	if c.IsFirstRun() {
		s.SampleFile = c.SampleFile
		s.FirstSample = firstSampleOfPlainRun
	} else if limitsTestTime(c) {
		s.SampleFile = j.sampleFile()
		s.FirstSample = firstSampleOfSearch
	}
	if os.Getenv("GOMAXPROCS") == "" {
		s.Unset = append(s.Unset, "GOMAXPROCS")
	}
	cmd := exec.Command(c.Binary)
	cmd.Dir = c.Dir
	cmd.Env = c.Env
	cmd.Stdout = c.Stdout
	cmd.Stderr = c.Stderr
	confined := confine(cmd, c, s.Search, j)
	s.Machine.TempDir = diskcache.UserTempDir(cmd.Environ())
	s.Machine.TempLog = confined.tempLog
	s.PrivateFiles = confined.refusal != nil
	s.Isolated = cmd.SysProcAttr != nil
	if s.Isolated {
		s.Network = listeners.Network()
	}
	s.Detector = detectorSettings(c, cmd.Environ(), j)
	err := json.NewEncoder(j).Encode(s)
	cmd.Env = append(cmd.Environ(), wire.EnvSettings+"="+j.Name(), detectorVariable(s.Detector))
	hostname := "pod" // as in the runs that have found the saved races
	if c.IsFirstRun() {
		hostname, _ = os.Hostname() // without a name, the suite gets that of a pod
	}
	cmd.Env = append(cmd.Env, envHostname+"="+hostname)
	if c.NoCluster { // a search takes such tests unasked, and must not start their containers in every round
		cmd.Env = append(cmd.Env, suite.NoContainerRuntime...)
	}
	if c.Debugger != nil {
		cmd.Env = append(cmd.Env, protocol.EnvVisits+"=1")
	}
	return cmd, confined, err
}

// setSearchDefaults adds the defaults of the flags that the run of a search needs.
func setSearchDefaults(defaults map[string]string, s *wire.SearchSettings) {
	defaults["test.parallel"] = strconv.Itoa(cmp.Or(s.Parallel, suite.DefaultParallel))
	if s.Tests != nil {
		defaults["test.run"] = topLevelPattern(s.Tests)
	}
	if len(s.Repeats) > 0 && !s.RepeatsSpecs {
		defaults["test.count"] = strconv.Itoa(1 + len(s.Repeats))
	}
}

// firstPort returns a port that is the same in every run of a binary. Other binaries get others, because started programs
// need real ports, which suites share on a system without namespaces. The range lies below that of ephemeral ports.
func firstPort(c *suite.Invocation) int {
	h := fnv.New32a()
	if info, err := buildinfo.ReadFile(c.Binary); err == nil {
		h.Write([]byte(info.Path + c.Args.Value("ginkgo.parallel.process")))
	}
	return 20000 + int(h.Sum32()%10000)
}

// topLevelPattern returns the value of -test.run for wire.SearchSettings.Tests. Examples and fuzz tests follow only that flag.
func topLevelPattern(tests []string) string {
	names := []string{"Test.*"}
	for _, test := range tests {
		top, _, _ := strings.Cut(test, "/")
		if token.IsIdentifier(top) && !strings.HasPrefix(top, "Test") && !slices.Contains(names, top) {
			names = append(names, top)
		}
	}
	return "^(" + strings.Join(names, "|") + ")$"
}
