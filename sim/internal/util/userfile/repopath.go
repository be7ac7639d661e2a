package userfile

import "path/filepath"

// InRepository returns the path of a file relative to the git repository that contains it. Without one, the path is
// relative to the working directory if that contains the file, or else to module, which may be "".
func InRepository(file, module string) string {
	abs, err := filepath.Abs(file)
	if file == "" || err != nil {
		return filepath.ToSlash(file)
	}
	// A symbolic link may lead into a subfolder of a repository, so the real path comes first.
	resolved := abs
	if dir, err := filepath.EvalSymlinks(filepath.Dir(abs)); err == nil {
		resolved = filepath.Join(dir, filepath.Base(abs))
	}
	for _, c := range []struct{ root, file string }{{RepositoryRoot(filepath.Dir(resolved)), resolved}, {".", abs}, {module, abs}} {
		base, err := filepath.Abs(c.root)
		if c.root == "" || err != nil {
			continue
		}
		if rel, err := filepath.Rel(base, c.file); err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel)
		}
	}
	return filepath.ToSlash(file)
}

// RepositoryRoot returns the git repository that contains an absolute path, or "". It does not run git.
func RepositoryRoot(dir string) string {
	for at := dir; ; at = filepath.Dir(at) {
		if Exists(filepath.Join(at, ".git")) {
			return at
		}
		if at == filepath.Dir(at) {
			return ""
		}
	}
}
