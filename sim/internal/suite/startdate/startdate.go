// Package startdate chooses the time at which a suite's clock starts, if the user has not.
//
// The clock starts at midnight, so that the runs of one day are equal. A certificate that a Makefile has generated since then
// would not be valid yet, and one that lasts an hour would have expired at any other fixed time. The start therefore follows
// the newest certificate. That date comes from the certificate's content, so the runs are equal until there is a newer one.
package startdate

import (
	"crypto/x509"
	"encoding/base64"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// maxFileSize bounds the time that a search takes in a fresh checkout, all of whose files are new.
const maxFileSize = 1 << 20

// foreignFolders hold many files, and none that a Makefile generates for the tests.
var foreignFolders = []string{".git", "node_modules", "vendor"}

// A search finds the latest time between two others from which a certificate is valid.
type search struct{ midnight, now, latest time.Time }

// AfterCertificates returns the second after the newest certificate that has become valid between midnight and now, or else
// midnight. It looks in a module's folder, and in some variables and the files that those name.
func AfterCertificates(midnight, now time.Time, module string, env []string) time.Time {
	s := &search{midnight: midnight, now: now}
	_ = fs.WalkDir(os.DirFS(module), ".", func(name string, e fs.DirEntry, _ error) error { // the suite cannot read such a folder either
		switch {
		case e == nil:
		case e.IsDir() && slices.Contains(foreignFolders, e.Name()):
			return fs.SkipDir
		case !e.IsDir() && filepath.Ext(name) != ".go":
			s.readFile(filepath.Join(module, name))
		}
		return nil
	})
	for _, entry := range env {
		_, value, _ := strings.Cut(entry, "=")
		s.read([]byte(value))
		if filepath.IsAbs(value) {
			s.readFile(value)
		}
	}
	if s.latest.IsZero() {
		return midnight
	}
	return s.latest.Add(time.Second).UTC()
}

func (s *search) readFile(path string) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 || info.Size() > maxFileSize || info.ModTime().Before(s.midnight) {
		return
	}
	text, _ := os.ReadFile(path) // the suite cannot read such a file either
	s.read(text)
}

var (
	// pemCertificate also matches a block that is indented or quoted, as in YAML or JSON.
	pemCertificate = regexp.MustCompile(`-----BEGIN CERTIFICATE-----([^-]+)-----END`)
	layout         = regexp.MustCompile(`\\[rn]|\s`)
	// encodedPEM matches the base64 of a PEM file, as in a Secret or a caBundle.
	encodedPEM = regexp.MustCompile(`LS0tLS1CRUdJTi[A-Za-z0-9+/]+=*`)
)

// read takes the certificates in a text, which may be DER, PEM, or PEM in base64.
func (s *search) read(text []byte) {
	s.readDER(text)
	for _, match := range pemCertificate.FindAllSubmatch(text, -1) {
		s.readDER(decode(layout.ReplaceAll(match[1], nil)))
	}
	for _, match := range encodedPEM.FindAll(text, -1) {
		s.read(decode(match))
	}
}

// decode returns as much of a text in base64 as is valid.
func decode(text []byte) []byte {
	decoded, _ := base64.StdEncoding.AppendDecode(nil, text)
	return decoded
}

func (s *search) readDER(der []byte) {
	c, err := x509.ParseCertificate(der)
	if err == nil && c.NotBefore.After(s.midnight) && c.NotBefore.After(s.latest) && !c.NotBefore.After(s.now) {
		s.latest = c.NotBefore
	}
}
