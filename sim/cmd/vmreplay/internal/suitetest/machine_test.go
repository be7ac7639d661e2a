package suitetest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/rsakey"
)

// copyOfPackage returns a module with one package of the fixture goroutines, and with some files.
func copyOfPackage(t *testing.T, name string, files map[string]string) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(goroutinesFixture, "testdata", name))); err != nil {
		t.Fatal(err)
	}
	write(t, dir, files)
	write(t, dir, map[string]string{"go.mod": "module example.com/copy\n\ngo 1.25.0\n"})
	return dir
}

func simulatedCopy(t *testing.T, dir string, args ...string) testRun {
	return vmreplay(t, dir, append([]string{"test", "--simulate", "-vet=off", "."}, args...)...)
}

// expectRealSecrets runs some tests of knownkeys in two copies. The files of secrets must differ, and the others have their content.
// It returns the second copy.
func expectRealSecrets(t *testing.T, selection, output string, secrets []string, others map[string]string) (dir string) {
	t.Helper()
	seen := map[string]bool{}
	for range 2 {
		dir = copyOfPackage(t, "knownkeys", map[string]string{"current/password": "the user's", "settings": "intact", "rotated": "the user's"})
		simulatedCopy(t, dir, selection, "-v").expect(exitOK, output)
		for _, name := range secrets {
			secret := contentOf(t, filepath.Join(dir, name))
			if secret == "" || seen[secret] {
				t.Errorf("expected a new secret in %s, found %q", name, secret)
			}
			seen[secret] = true
		}
		for name, want := range others {
			if got := contentOf(t, filepath.Join(dir, name)); got != want {
				t.Errorf("expected %q in %s, found %q", want, name, got)
			}
		}
	}
	return dir
}

func TestNoSecretFromTheSeedStays(t *testing.T) {
	secrets := []string{"out/rsa.pem", "out/ed25519.pem", "out/password", "reused", "current/password", "piped", "rotated", "weak", "weak2"}
	dir := expectRealSecrets(t, "-run=.", `10 passed`, secrets,
		map[string]string{"previous/password": "the user's", "rotated.bak": "the user's", "settings": "intact", "golden": "expected"})
	block, _ := pem.Decode([]byte(contentOf(t, filepath.Join(dir, "out/rsa.pem"))))
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	var pool rsakey.KeyPool
	for known := pool.Take(2048, 0); known != nil; known = pool.Take(2048, 0) {
		if new(big.Int).GCD(nil, nil, known.N, key.(*rsa.PrivateKey).N).BitLen() > 1 {
			t.Fatal("expected a key from new primes, found one with a prime of the pool")
		}
	}
}

func TestASuiteWithASecretStartsAgainBeforeItsFirstLastingEffect(t *testing.T) {
	for test, secrets := range map[string][]string{"WritesThroughAProgram": {"piped"}, "MissingPassword": {"reused"}, "MathRand": {"weak", "weak2"}} {
		expectRealSecrets(t, "-run="+test, `starts again with real randomness`, secrets, nil)
	}
}

func TestAPlainRunChangesAFileOnceAndForGood(t *testing.T) {
	const entry = ", a session of 26"
	dir := copyOfPackage(t, "knownkeys", map[string]string{"log": "the user's"})
	simulatedCopy(t, dir, "-run=Appends").expect(exitOK, `this run may not repeat`)
	simulatedCopy(t, dir, "-run=Appends", "--stuck=1s").with("SPINS=1").expect(exitInconclusive)
	if log := contentOf(t, filepath.Join(dir, "log")); log != "the user's"+entry+entry {
		t.Errorf("expected one entry for each command, also for that without a verdict, found %q", log)
	}
}

func TestSecretsAreRealAfterAProgram(t *testing.T) {
	expectRealSecrets(t, "-run=Rotates", `1 passed`, []string{"rotated"}, map[string]string{"rotated.bak": "the user's"})
}

func TestASuiteWithoutALastingEffectFollowsTheSeed(t *testing.T) {
	dir := copyOfPackage(t, "knownkeys", nil)
	password := func() string {
		out, _ := simulatedCopy(t, dir, "-run=Temporary", "-v", "-memprofile=profile").expect(exitOK)
		return regexp.MustCompile(`draws \w+`).FindString(out)
	}
	if first, second := password(), password(); first != second || first == "" {
		t.Errorf("expected two equal runs, found %q and %q", first, second)
	}
}

// withFreshCertificate returns a copy of the package freshcert with a certificate that is valid for an hour from now.
func withFreshCertificate(t *testing.T) string {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	dir := copyOfPackage(t, "freshcert", map[string]string{"tls.crt": text, "sources/a": "", "built/a": ""})
	touch(t, filepath.Join(dir, "sources"), time.Now().Add(-time.Minute))
	return dir
}

func touch(t *testing.T, path string, at time.Time) {
	if err := os.Chtimes(path, at, at); err != nil {
		t.Fatal(err)
	}
}

func TestFreshCertificatesAndFiles(t *testing.T) {
	dir := withFreshCertificate(t)
	repeatLine := func() string {
		_, summary := simulatedCopy(t, dir, "-count=1").expect(exitOK, `4 passed`)
		return regexp.MustCompile(`trace .* --date \S+`).FindString(unwrapped(summary))
	}
	if first, second := repeatLine(), repeatLine(); first != second || first == "" {
		t.Errorf("expected two equal runs, found %q and %q", first, second)
	}
	simulatedCopy(t, dir, "--budget=2", "-skip=Program").expect(exitOK)
	simulatedCopy(t, dir, "--date=2021-06-01", "-run=Certificate").expect(exitFailed, `not yet valid`)
}

func TestTheCacheNoticesTheTimesOfFolders(t *testing.T) {
	dir := withFreshCertificate(t)
	simulatedCopy(t, dir, "-skip=Program").expectCached(0, exitOK)
	simulatedCopy(t, dir, "-skip=Program").expectCached(1, exitOK)
	touch(t, filepath.Join(dir, "built"), time.Now().Add(-time.Hour))
	simulatedCopy(t, dir, "-skip=Program").expectCached(0, exitFailed, `the sources are newer`)
}

func TestASkipAfterARefusedConnectionIsNoVerdict(t *testing.T) {
	address := forbiddenServer(t, "tcp", "127.0.0.1:0")
	run := func(tests string) testRun {
		return simulatedPackage(t, "./testdata/skipsoffline", "-run="+tests).with("MOCK_ADDRESS=" + address)
	}
	for range 2 { // the server may have stopped by the second run, so no cache answers
		run("Choice|Migration").expectCached(0, exitInconclusive, `TestMigration skips itself .* refused to reach `+address+`.* omit --simulate`)
	}
	run("Choice").expect(exitOK)
	run("Itself|Migration").expect(exitFailed)
	afterSetUp := func(tests string) testRun {
		return simulatedPackage(t, "./testdata/skipsoffline", "-short", "-run="+tests).with("SET_UP_ADDRESS=database.invalid:5432")
	}
	afterSetUp("Choice|Long").expect(exitOK)
	afterSetUp("Long|Query").expect(exitInconclusive, `TestQuery skips itself`)
}

func TestAScenarioRepeatsNoKey(t *testing.T) {
	vmreplay(t, "testdata/rotatedkey", "run", "rotates.yaml", "restarts.yaml").expect(exitOK)
}
