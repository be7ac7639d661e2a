package bundle

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func put(t *testing.T, path string, content []byte) string {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, content, 0o755))
	return path
}

// packed returns the bundle of a small repository with one dependency, after change has edited its manifest.
func packed(t *testing.T, change func(*Manifest)) []byte {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{
		"binary", "private", "widgets/main.go", "widgets/config/a.yaml", "widgets/.git/config", "widgets/vendor/unused/a.go", "widgets/old.bundle",
		"api/doc.go", "api/v1/types.go", "api/v1/types_test.go", "api/crds/a.yaml", "api/unused/a.go",
	} {
		put(t, at(name), bytes.Repeat([]byte(name), 100))
	}
	for link, target := range map[string]string{"widgets/deploy": "config", "widgets/outside": "../private", "widgets/config/loop": ".."} {
		must(t, os.Symlink(target, at(link)))
	}
	own, err := Version()
	must(t, err)
	m := &Manifest{Version: own, Platform: Platform, Operator: at("widgets"), Programs: []BundledProgram{{
		Dir: at("widgets"), Binary: at("binary"), Sources: []BundledFile{{Path: at("widgets/main.go")}}, Modules: []string{at("api"), at("widgets")},
		Packages: map[string]string{"example.com/api/v1": at("api/v1")}, CRDFiles: []string{at("api/crds/a.yaml")},
	}}}
	change(m)
	p := NewPacker()
	must(t, p.AddRepository("repository", at("widgets"), []string{"."}))
	var out bytes.Buffer
	must(t, p.Write(&out, m))
	return out.Bytes()
}

// isolate gives a test its own cache, and returns the folder for bundles in it.
func isolate(t *testing.T) string {
	t.Helper()
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", "")
	cache, err := os.UserCacheDir()
	must(t, err)
	return filepath.Join(cache, "vmreplay", "bundles")
}

func filesIn(dir string) (names []string) {
	fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return nil
	})
	return names
}

func TestBundleHasWhatASearchReads(t *testing.T) {
	isolate(t)
	content := packed(t, func(*Manifest) {})
	if !bytes.Equal(content, packed(t, func(*Manifest) {})) {
		t.Error("want the same bundle from two checkouts")
	}
	file := put(t, filepath.Join(t.TempDir(), "a.bundle"), content)
	for range 2 { // the second time, the cache has lost a file
		b, release, err := Open(file)
		must(t, err)
		want := []string{
			"bin/binary", "modules/1/api/crds/a.yaml", "modules/1/api/doc.go", "modules/1/api/v1/types.go",
			"repository/widgets/config/a.yaml", "repository/widgets/deploy/a.yaml", "repository/widgets/main.go", manifestName,
		}
		if got := filesIn(b.Root); !slices.Equal(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
		p, err := Containing(b.Operator).Program(b.Operator)
		must(t, err)
		if info, err := os.Stat(p.Binary); err != nil || info.Mode()&0o100 == 0 || p.Packages["example.com/api/v1"] != filepath.Join(b.Root, "modules/1/api/v1") {
			t.Errorf("want an executable and its packages, got %+v, %v", p, err)
		}
		must(t, os.Remove(p.Binary))
		release()
	}
	if Containing(t.TempDir()) != nil {
		t.Error("want no bundle around another folder")
	}
}

func TestOnlyTheSameVersionRunsTheProgramsOfABundle(t *testing.T) {
	isolate(t)
	for prebuilt, change := range map[bool]func(*Manifest){
		true:  func(*Manifest) {},
		false: func(m *Manifest) { m.Version, m.Platform = "v0.0.1", "plan9/arm" }, // sources build for any platform
	} {
		b, release, err := Open(put(t, filepath.Join(t.TempDir(), "a.bundle"), packed(t, change)))
		must(t, err)
		// A saved finding reaches the unpacked bundle by its folder, without Open.
		if b.Prebuilt() != prebuilt || Containing(b.Operator).Prebuilt() != prebuilt {
			t.Errorf("version %s: want prebuilt = %v", b.Version, prebuilt)
		}
		release()
	}
}

func TestOrderOfVersions(t *testing.T) {
	const commit = "v0.0.0-20261226172929-9a7be0618349"
	for _, test := range []struct {
		other, own string
		later      bool
	}{
		{"v1.10.0", "v1.9.0", true},
		{"v1.9.0", "v1.10.0", false},
		{"v0.0.0-20261227000000-0123456789ab", commit, true},
		{commit, "v0.1.0", false},
		{commit, "build 0123", false},
		{"build 0123", commit, false},
	} {
		if got := IsLater(test.other, test.own); got != test.later {
			t.Errorf("IsLater(%q, %q): want %v", test.other, test.own, test.later)
		}
	}
}

// withEntry returns a bundle with one entry more, or with that entry replaced.
func withEntry(t *testing.T, content []byte, name string, mode fs.FileMode, text string) []byte {
	t.Helper()
	r, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	must(t, err)
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, f := range r.File {
		if f.Name != name {
			must(t, w.Copy(f))
		}
	}
	must(t, writeEntry(w, name, mode, strings.NewReader(text)))
	must(t, w.Close())
	return out.Bytes()
}

func TestBadBundlesAreRefused(t *testing.T) {
	good, outside := packed(t, func(*Manifest) {}), filepath.Join(t.TempDir(), "outside")
	flipped := bytes.Clone(good)
	flipped[bytes.Index(good, []byte("bin/binary"))+len("bin/binary")+20] ^= 1
	for _, test := range []struct {
		name, want string
		content    []byte
	}{
		{"another platform", "expected a bundle for " + Platform + ", found one for plan9/arm", packed(t, func(m *Manifest) { m.Platform = "plan9/arm" })},
		{"another version, without Go", "of vmreplay v0.0.1, so this vmreplay", packed(t, func(m *Manifest) { m.Version = "v0.0.1" })},
		{"no version", "names no version of vmreplay", withEntry(t, good, manifestName, 0o644, `{}`)},
		{"empty", "damaged or other file", nil},
		{"cut off", "damaged or other file", good[:len(good)/2]},
		{"a flipped bit", "damaged or other file (bin/binary: ", flipped},
		{"a parent folder", `"../escaped" leaves the bundle's folder`, withEntry(t, good, "../escaped", 0o644, "")},
		{"an absolute path", "leaves the bundle's folder", withEntry(t, good, outside, 0o644, "")},
		{"a link", `"link" is not a regular file`, withEntry(t, good, "link", fs.ModeSymlink|0o777, "..")},
		{"a manifest that points outside", `expected paths within the bundle, found "../a"`, withEntry(t, good, manifestName, 0o644, `{"programs": [{"binary": "../a"}]}`)},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Setenv("PATH", "")
			cache, file := isolate(t), put(t, filepath.Join(t.TempDir(), "a.bundle"), test.content)
			if _, _, err := Open(file); err == nil || !strings.Contains(err.Error(), test.want) || !strings.HasPrefix(err.Error(), file) {
				t.Errorf("want the file's name and %q, got %v", test.want, err)
			}
			if left := slices.Concat(filesIn(filepath.Dir(cache)), filesIn(filepath.Dir(outside))); len(left) > 0 {
				t.Errorf("want nothing unpacked, got %q", left)
			}
		})
	}
}
