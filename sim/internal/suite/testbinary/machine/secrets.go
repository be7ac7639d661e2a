package machine

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// secrets keeps what a plain run draws from the seed out of the user's files, because anyone can compute such a key or password.
//
// The run follows the seed until its first lasting effect, which is a change of a user's file or the start of a program. From
// then on, the suite's own draws are real. If it has drawn before, it ends in place of that effect, and the host starts it again
// with real draws. A run that ends so has changed nothing, so no file ever needs to be restored.
//
// What the run adds to the user's temporary folder is no lasting effect yet, because the host can remove it.
type secrets struct {
	// report is wire.MachineSettings.SecretsReport.
	report string
	// tempDir is the run's own temporary folder.
	tempDir string
	added   *tempLog
	areReal bool
	// hasRealKeys is wire.MachineSettings.HasRealKeys.
	hasRealKeys bool
	// hasDrawn reports a draw of the suite's own, from the seed or real.
	hasDrawn bool
}

// installSecrets returns nil unless this is a plain run. The files of any other run stay private.
func installSecrets(settings wire.MachineSettings, added *tempLog) *secrets {
	if settings.SecretsReport == "" {
		return nil
	}
	s := &secrets{report: settings.SecretsReport, tempDir: withoutLinks(os.TempDir()), areReal: settings.HasRealSecrets}
	s.added = added
	s.hasRealKeys = settings.HasRealKeys
	installDraws(s)
	next := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		if patched.IsOfSuite() {
			patched.AsSimulator(s.beforeLastingEffect)
		}
		return next(path, args, attr, start)
	}
	return s
}

// noteDraw takes a draw of the suite's own.
func (s *secrets) noteDraw() {
	switch {
	case s.hasDrawn:
	case s.areReal:
		s.tell(wire.DrewRealSecret)
	default:
		s.tell(wire.DrewSeededSecret)
	}
	s.hasDrawn = true
}

func (s *secrets) beforeLastingEffect() {
	if s.areReal {
		return
	}
	if s.hasDrawn {
		s.tell(wire.StoppedWithSecret)
		syscall.Exit(1)
	}
	s.tell(wire.HadLastingEffect)
	s.areReal = true
}

// beforeChange takes the arguments of changeHook. s may be nil.
func (s *secrets) beforeChange(change int, name string) {
	if s == nil || s.areReal || change == changeTimes || name == "" {
		return
	}
	path := changedPath(change, name)
	isOfSystem := stacks.HasAnyPrefix(path, "/dev/", "/proc/", "/sys/") && !strings.HasPrefix(path, "/dev/shm/")
	isTemporary := strings.HasPrefix(path+"/", s.tempDir+"/") || s.added.entryOf(path) != ""
	if isOfSystem || isTemporary {
		return
	}
	stack := stacks.CachedCallers()
	triesTakenName := slices.ContainsFunc(stack, choosesUniqueName) && fileTypeOf(path) != 0
	// The suite may have drawn the name of this entry, and so may a parallel suite with the same seed.
	mayCollide := s.hasDrawn && s.added.isEntry(path)
	isHarmless := hasNoEffect(change, path) && !mayCollide
	if triesTakenName || isHarmless || isBookkeeping(stack) {
		return
	}
	s.beforeLastingEffect()
}

// tell makes plain system calls, because it must neither change the run nor let another goroutine go on.
func (s *secrets) tell(event string) {
	descriptor, err := syscall.Open(s.report, syscall.O_WRONLY|syscall.O_TRUNC|syscall.O_CLOEXEC, 0)
	if err != nil { // the host then takes a stop for a crash, which does not pass
		return
	}
	defer syscall.Close(descriptor)
	_, _ = syscall.Write(descriptor, []byte(event)) // as above
}

// changedPath returns the absolute path of a change, without links.
func changedPath(change int, name string) string {
	if !filepath.IsAbs(name) {
		here, _ := syscall.Getwd() // without a working directory, the change fails
		name = here + "/" + name
	}
	if change == changeEntry || change == changeRemove { // such a change does not follow a link at the end
		folder, base := filepath.Split(strings.TrimRight(name, "/"))
		return filepath.Join(withoutLinks(folder), base)
	}
	return withoutLinks(name)
}

// hasNoEffect reports whether a change creates a folder that exists, or removes a missing tree.
func hasNoEffect(change int, path string) bool {
	var info syscall.Stat_t
	if err := syscall.Lstat(path, &info); err != nil {
		return change == changeRemove
	}
	return change == changeCreate && info.Mode&syscall.S_IFMT == syscall.S_IFDIR
}

// isBookkeeping reports whether a framework changes a file by itself, as for a profile, a JUnit report, or the folder in which
// envtest reserves ports. Such a change stores no secret, and may be made twice.
func isBookkeeping(stack []runtime.Frame) bool {
	for _, f := range stack {
		switch {
		case stacks.IsOwn(f):
			return false
		case stacks.HasAnyPrefix(f.Function, "testing.", "github.com/onsi/ginkgo/", "sigs.k8s.io/controller-runtime/pkg/internal/testing/addr."):
			return true
		case !stacks.IsOfStandardLibrary(f):
			return false
		}
	}
	return false
}
