package build

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// A packageMeter is a writer of messages that also shows how many packages a build has compiled.
type packageMeter interface {
	// MeterBuild starts the display of one build, which wants a call of show at the given interval. Once done
	// equals total, the build is linking.
	MeterBuild() (every time.Duration, show func(done, total int), end func())
}

// linking is the line in the log of countScript that says that the linker has started. No package has this path.
const linking = "(link)"

// vetting begins the line in that log for a package on which vet has started.
const vetting = "(vet)"

// countScript is a -toolexec wrapper that appends each compiled package to the file $1. It takes the place of
// go build -v, which go test does not have. If $2 is false, an empty file stands in for each
// binary, because go test has no flag for compiling without linking.
const countScript = `log=$1 links=$2
shift 2
[ "$2" = -V=full ] && exec "$@"
case $1 in
*/compile) "$@" || exit; echo "$TOOLEXEC_IMPORTPATH" 2>/dev/null >>"$log"; exit 0 ;;
*/vet) echo "` + vetting + `$TOOLEXEC_IMPORTPATH" 2>/dev/null >>"$log" ;;
*/link)
	[ "$links $2" = "false -o" ] && exec touch "$3"
	echo '` + linking + `' 2>/dev/null >>"$log" ;;
esac
exec "$@"
`

// countPackages shows the progress of a build with the given flags until stop is called. It returns the flags to add
// to that build. It does nothing without a meter, or if the build has another -toolexec. links is false for a build whose
// binaries nobody needs.
func (p progress) countPackages(tool *gocmd.GoTool, flags, packages []string, links bool) (added []string, stop func()) {
	meter, ok := p.messages.(packageMeter)
	if !ok || gocmd.HasFlag(slices.Concat(tool.UserFlags(), flags), "-toolexec") {
		return nil, func() {}
	}
	script, err := p.cache.File("count.sh", []byte(countScript))
	if err != nil {
		return nil, func() {}
	}
	log, err := os.CreateTemp(p.cache.Path(""), "compiled-")
	if err != nil {
		return nil, func() {}
	}
	log.Close()
	count := &packageCount{tool: *tool, args: slices.Concat(flags, packages), log: log.Name(), runsTests: p.runsTests}
	count.announceVet = sync.OnceFunc(func() { fmt.Fprintln(p.messages, "building: vet analyzes the packages, as under go test") })
	count.hasOneBinary = len(packages) == 1 && !strings.Contains(packages[0], "...")
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() { count.watch(ctx, meter, p.announceAfter) })
	return []string{fmt.Sprintf("-toolexec=sh %s %s %t", gocmd.QuoteFlag(script), gocmd.QuoteFlag(count.log), links)}, func() {
		cancel()
		watching.Wait()
		os.Remove(count.log)
	}
}

// A packageCount follows one build.
type packageCount struct {
	tool gocmd.GoTool // a copy, because the build changes its own
	args []string     // the flags and the packages
	log  string
	// runsTests reports that the go command goes on after its build, to run the tests.
	runsTests bool
	// hasOneBinary reports that nothing is compiled after the linker has started.
	hasOneBinary bool
	announceVet  func()
	// all holds the packages that the build has compiled or will compile. It is nil until they are listed.
	all map[string]bool
}

// watch updates the meter until ctx ends. It does not list the packages of a quick build, which would slow it down.
func (p *packageCount) watch(ctx context.Context, meter packageMeter, after time.Duration) {
	every, show, end := meter.MeterBuild()
	defer end()
	for wait := max(after, every); ; wait = every {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		if p.runsTests && p.isIdleFor(every/2) {
			continue
		}
		if p.all == nil {
			var err error
			switch done, vetted, links := p.compiled(); {
			case len(done)+len(vetted) == 0: // go may still be downloading
				continue
			case links: // nothing is left to list
				p.all = done
			default:
				p.all, err = p.stale(ctx)
				if err != nil {
					return
				}
			}
		}
		done, vetted, links := p.compiled()
		maps.Copy(p.all, done)
		if links { // the rest was in Go's build cache after all
			done = p.all
		}
		if len(done) < len(p.all) || len(vetted) == 0 {
			show(len(done), len(p.all))
			continue
		}
		// The go command leaves most of vet's work to the end. That covers each compiled package, and perhaps more.
		p.announceVet()
		started := len(vetted)
		maps.Copy(vetted, p.all)
		show(started-1, len(vetted))
	}
}

func (p *packageCount) isIdleFor(d time.Duration) bool {
	info, err := os.Stat(p.log)
	return err != nil || time.Since(info.ModTime()) > d
}

// compiled reads the log.
func (p *packageCount) compiled() (done, vetted map[string]bool, links bool) {
	text, _ := os.ReadFile(p.log) // without it, there is no progress to show
	done = map[string]bool{}
	vetted = map[string]bool{}
	for line := range strings.Lines(string(text)) {
		entry, isWhole := strings.CutSuffix(line, "\n")
		pkg, isOfVet := strings.CutPrefix(entry, vetting)
		if isWhole && isOfVet {
			vetted[pkg] = true
		} else if isWhole {
			done[pkg] = true
		}
	}
	links = done[linking] && p.hasOneBinary
	delete(done, linking)
	return done, vetted, links
}

// stale returns the packages of the test binary that are not in Go's build cache.
func (p *packageCount) stale(ctx context.Context) (map[string]bool, error) {
	const format = `{{if .Stale}}{{.ImportPath}}{{end}}`
	cmd := p.tool.OfflineCommand(ctx, slices.Concat([]string{"list", "-deps", "-test", "-f", format}, p.args)...)
	out, err := cmd.Output()
	all := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		all[strings.TrimSuffix(line, "\n")] = true
	}
	for pkg := range all {
		if plain := gocmd.PlainImportPath(pkg); plain != pkg { // "p [p.test]" replaces p
			delete(all, plain)
		}
	}
	return all, err
}
