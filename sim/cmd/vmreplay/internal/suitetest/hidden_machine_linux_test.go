package suitetest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// standardLibrarySuite builds a package of testdata in a module of its own. It returns a function that runs
// some of the package's tests.
func standardLibrarySuite(t *testing.T, name string) (run func(tests string, flags ...string) testRun) {
	dir := t.TempDir()
	write(t, dir, map[string]string{"go.mod": "module example.com/plain\n\ngo 1.25\n"})
	if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Join("testdata", name))); err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), name+".test")
	vmreplayTest(t, dir, "--simulate", "-vet=off", "-c", "-o", binary, "./"+name).expect(exitOK)
	suiteBinaries[filepath.Join(dir, name)] = binary
	return func(tests string, flags ...string) testRun {
		return prebuilt(t, dir, "./"+name, append(flags, "--simulate", "-test.run="+tests)...)
	}
}

func datagramServer(t *testing.T) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn.LocalAddr().String()
}

func TestARefusedListenerOfTheMachineLeavesNoVerdict(t *testing.T) {
	run := standardLibrarySuite(t, "softskip")
	at := func(network, address, tests string, flags ...string) testRun {
		return run(tests, flags...).with("NETWORK="+network, "ADDRESS="+address)
	}
	expectHidden := func(r testRun, event string) string {
		t.Helper()
		_, summary := r.expect(exitInconclusive, event+` .*after vmreplay has refused to reach \S.* where this machine listens`)
		return summary
	}
	tcp := forbiddenServer(t, "tcp", "127.0.0.1:0")
	_, port, _ := net.SplitHostPort(tcp)
	udp := datagramServer(t)
	file := forbiddenServer(t, "unix", filepath.Join(socketFolder(t), "db.sock"))
	abstract := forbiddenServer(t, "unix", "@"+file)

	returns := func() string { return expectHidden(at("tcp", tcp, "Other|Returns"), `TestReturns passes`) }
	if first, second := returns(), returns(); first != second {
		t.Errorf("two runs differ:\n%s%s", first, second)
	}
	expectHidden(at("tcp", "localhost:"+port, "Skips"), `TestSkips skips itself`)
	expectHidden(at("tcp", tcp, "AsksAProgram").unprivileged(), `TestAsksAProgram skips itself`)
	expectHidden(at("tcp", tcp, "FailsAfterAProgram"), `TestFailsAfterAProgram fails`)
	expectHidden(at("tcp", tcp, "Other").with("ROLE=clean-up"), `the test binary passes`)
	expectHidden(at("udp", udp, "Datagram"), `TestSendsADatagram passes`)
	expectHidden(at("udp", udp, "AsksAProgram"), `TestAsksAProgram skips itself`)
	expectHidden(at("unix", file, "Returns"), `TestReturns passes`)
	expectHidden(at("unix", abstract, "AsksAProgram"), `TestAsksAProgram skips itself`)

	expectHidden(at("tcp", tcp, "Other|Returns", "--budget=1"), `"TestReturns" passes`)
	expectHidden(at("tcp", tcp, "Other|AsksAProgram", "--budget=1").unprivileged(), `"TestAsksAProgram" skips itself`)
	expectHidden(at("unix", file, "Other|AsksAProgram", "--budget=1"), `"TestAsksAProgram" skips itself`)

	at("tcp", "127.0.0.2:"+port, "Returns|AsksAProgram").expect(exitOK, `1 passed, 0 failed, 1 skipped`)
	at("tcp", tcp, "AwaitsOwnListener").expect(exitOK)
	at("tcp", tcp, "AwaitsOwnProgram").expect(exitOK)

	at("tcp", ":"+port, "ThePort").expect(exitInconclusive, `1 passed, 0 failed, 0 skipped, 1 without a verdict`,
		`TestFindsThePortBusy fails .* let it listen on :`+port+`, .* stop that process`)
	at("tcp", "127.0.0.2:"+port, "FindsThePortBusy").expect(exitFailed)
}

// namesIn returns the names in a folder, with N for each number.
func namesIn(t *testing.T, dir string) (names []string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, regexp.MustCompile(`\d+`).ReplaceAllString(e.Name(), "N"))
	}
	return names
}

func TestASuiteSharesTheTemporaryFolderOfItsJob(t *testing.T) {
	run := standardLibrarySuite(t, "tempdir")
	temp := ""
	newJob := func() {
		temp = t.TempDir()
		write(t, temp, map[string]string{"chart.tgz": "broken"})
	}
	inJob := func(tests string, flags ...string) testRun { return run(tests, flags...).with("TMPDIR=" + temp) }
	expectLeft := func(names ...string) {
		t.Helper()
		if diff := cmp.Diff(slices.Concat([]string{"chart.tgz"}, names), namesIn(t, temp)); diff != "" {
			t.Errorf("unexpected files in TMPDIR (-want +got)\n%s", diff)
		}
	}

	newJob()
	inJob("Other|Chart").expect(exitFailed, `the chart is broken`)
	inJob("Crashes").expect(exitFailed)
	const selection = "Other|Chart|Leaves"
	inJob(selection, "--budget=1").unprivileged().expect(exitFailed, `broken +"TestChart"`)
	inJob(selection, "--budget=1").withoutNamespaces().expect(exitFailed, `broken +"TestChart"`)
	inJob(selection, "--budget=1", "--allow-programs").withoutNamespaces().expect(exitFailed, `broken +"TestChart"`)
	expectLeft()

	out, _ := inJob("Dump").expect(exitFailed)
	if dump := regexp.MustCompile(`is in (\S+)`).FindStringSubmatch(out); dump == nil || contentOf(t, dump[1]) != "items: []" {
		t.Errorf("expected the dump that the test names in\n%s", out)
	}
	expectLeft("cluster-dump-N.yaml")

	// The second run finds its temporary names taken, which must not change its other draws.
	newJob()
	draws := func() string {
		out, _ := inJob("EmptyFiles|Removes", "-test.v").expect(exitOK)
		return fmt.Sprint(regexp.MustCompile(`draws \w+`).FindAllString(out, -1))
	}
	if first, second := draws(), draws(); first != second || strings.Count(first, "draws") != 2 {
		t.Errorf("expected two equal runs without a restart, found %s and %s", first, second)
	}
	expectLeft("leftN", "leftN", "leftN", "leftN")
	for range 2 {
		inJob("DrawsAName").expect(exitOK)
	}

	password := func() string {
		newJob()
		inJob("LeavesAPassword").expect(exitOK, `starts again with real randomness, because it has left files in TMPDIR`)
		expectLeft("login")
		return contentOf(t, filepath.Join(temp, "login/password"))
	}
	if first, second := password(), password(); first == second {
		t.Errorf("expected no password from the seed, found %s twice", first)
	}
}
