package supply

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// certificateFor returns a certificate in PEM form that is valid from the start of one year to the start of another.
func certificateFor(t *testing.T, from, to int) string {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Date(from, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(to, 1, 1, 0, 0, 0, 0, time.UTC),
	}
	signed, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
}

// testFileWith returns a Go file that holds some texts.
func testFileWith(texts ...string) string {
	return "package main\n\nvar certificates = []string{`" + strings.Join(texts, "`, `") + "`}\n"
}

func TestContentsHaveTheKeysThatTheRunLooksUp(t *testing.T) {
	valid := certificateFor(t, 2020, 2040)
	program := programOf(`println(secret.Data["authority"], secret.Data["not a key"])`) + `func other() { println(secret.Data["never"]) }`
	s := surroundingsOf(t, program, map[string]string{"cmd/main_test.go": testFileWith(certificateFor(t, 2020, 2025), valid)})
	usual := manifestOf(t, "Secret", "usual", "")
	s.target.Dependencies = []action.Dependency{{Manifest: usual}}
	script := scriptWith(s, manifestOf(t, "Secret", "login", "stringData: {user: admin, options: '{}'}"), manifestOf(t, "ConfigMap", "unread", ""), manifestOf(t, "Task", "build", ""))
	r := newRecording().begin(script)
	r.list("Secret", "")
	r.list("Task", "")
	r.write(operator, manifestOf(t, "Secret", "child", ""))
	r.Blocks = []uint64{source.FirstBlockID(codeFile, []byte(program))}

	needs := s.Contents(script, r.Result)
	if len(needs) != 2 || needs[1].Candidates()[0].Note != "ready" {
		t.Fatalf("got %d needs, want one for the Secret login and one for a ready Task", len(needs))
	}
	var notes []string
	var data []map[string]string
	for _, candidate := range needs[0].Candidates() {
		object := objectOf(candidate.Manifest)
		notes, data = append(notes, object.GetName()+" "+candidate.Note), append(data, object.Data())
	}
	const url = "https://placeholder.example"
	wantEqual(t, []string{"login with the keys authority", "login with a valid certificate", "login with a URL"}, notes)
	wantEqual(t, []map[string]string{
		{"user": "admin", "options": "{}", "authority": "name"},
		{"user": valid, "options": "{}", "authority": valid},
		{"user": url, "options": "{}", "authority": url},
	}, data)

	r.Blocks = nil
	if other := s.Contents(script, r.Result)[0]; other.Key == needs[0].Key || len(other.Candidates()) != 2 {
		t.Errorf("got the need %q with %d candidates for a run without lookups, want another need, and no candidate that adds keys", other.Key, len(other.Candidates()))
	}
}

func TestOnlyAValidCertificateIsTaken(t *testing.T) {
	valid, expired, future := certificateFor(t, 2020, 2040), certificateFor(t, 2020, 2025), certificateFor(t, 2035, 2040)
	const cutOff, garbled = "-----BEGIN CERTIFICATE-----\n...", "-----BEGIN CERTIFICATE-----\nYWJj\n-----END CERTIFICATE-----\n"
	placeholder := objectOf(map[string]any{"kind": "ConfigMap"}).WithKeys("ca.crt")
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"after others in a test file": {map[string]string{"a_test.go": testFileWith(cutOff, garbled, expired, future, valid)}, valid},
		"in a later file":             {map[string]string{"a_test.go": testFileWith(expired), "testdata/ca.pem": valid}, valid},
		"none":                        {map[string]string{"a_test.go": testFileWith(expired)}, placeholder.Data()["ca.crt"]},
		"in a file that is too large": {map[string]string{"ca.crt": valid + strings.Repeat("\n", maxSourceSize)}, placeholder.Data()["ca.crt"]},
	} {
		catalogue := Catalogue{Operator: &discover.Operator{Dir: testfiles.New(t, c.files)}}
		if got := catalogue.validCertificate(); got != c.want || certificateIn([]byte(got)) == "" {
			t.Errorf("%s: got the certificate %q, want %q, and a valid one", name, got, c.want)
		}
	}
}
