package operator

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A reader reads the answers of a project file in the folder dir.
type reader struct {
	r   *syntax.Reader
	dir string
}

// AnswersField declares the answers of a project file in dir.
func AnswersField(r *syntax.Reader, dir string, to *List) syntax.Field {
	d := reader{r, dir}
	about := "what the repository does not tell about the operator; each entry adds to what try discovers"
	return syntax.List(r, AnswersKey, about, (*[]Answer)(to), d.answer).Then(func(*yaml.Node) {
		d.checkConflicts(*to)
		to.tellMask()
	}).Explained(
		`When a kind is blocked, vmreplay try asks a question and prints the entry to write. No vmreplay init is needed. Paths of the repository are relative to this file. try names an answer that no run used.`,
		`answers:
  - args: [--region=north]
  - {env: AGENT_IMAGE, value: "agent:1.0"}
  - {env: ALERT_URL, value: $(shell)}
  - {file: /etc/shop/version, value: 1.2.0}
  - chartValues: {webhook: {enabled: false}}
  - object: {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {user: admin}}`)
}

// tellMask keeps the credentials among the answers out of all output.
func (l List) tellMask() {
	for _, a := range l {
		mask.LearnPod(a.Args, map[string]string{cmp.Or(a.Env, path.Base(a.File)): a.Value})
		mask.LearnFields([]any{a.ChartValues, a.Object.Content, a.Sample.Content})
	}
}

func (d reader) answer(a *Answer) syntax.Mapping {
	args := d.r.Texts("args", "further arguments of the operator; words before the first flag replace its subcommand", "argument", &a.Args)
	args.Type = "a list, like [--region=north]"
	args.Read = func(n *yaml.Node) { // unlike other lists, arguments may repeat
		d.r.ReadList(n, "args", func(item *yaml.Node) { a.Args = append(a.Args, d.r.ReadText(item, "args").Text) })
	}
	return syntax.Mapping{What: "the answer", At: &a.Pos, Fields: syntax.Fields{
		args,
		d.r.Name("env", "the name of an environment variable of the operator", &a.Env, func(n syntax.Name) {
			if strings.Contains(n.Text, "=") {
				d.r.Errorf(n.Pos, "env: expected the name of a variable, found an assignment: write {env: NAME, value: VALUE}")
			}
		}),
		d.r.Name("file", "the absolute path of a file or folder in the operator's container", &a.File, func(n syntax.Name) {
			if a.File = path.Clean(n.Text); n.Text != "" && (!path.IsAbs(a.File) || a.File == "/") {
				d.r.Errorf(n.Pos, "file: expected an absolute path in the container, such as /etc/shop/version, found %q", n.Text)
			}
		}),
		d.r.AnyText("value", "the value of the variable, or the content of the file; $(shell) takes the variable from your shell", &a.Value),
		d.path("from", "the file or folder of the repository that has the content of the file", &a.From),
		d.r.Tree("chartValues", "values for the Helm chart that installs the operator", &a.ChartValues),
		d.path("installation", "the kustomization, chart, OLM bundle or manifest that installs the operator", &a.Installation),
		d.path("main", "the folder of the operator's main package", &a.Main),
		d.manifests("object", "an object that exists, with its status, before the operator starts; or a file of such objects or CRDs", &a.Object),
		d.manifests("sample", "the sample of its kind, or a file with that sample and the objects that come with it", &a.Sample),
		d.r.Bool("optional", "a run need not use the answer; without this, an unused variable, file or object gets a warning", &a.Optional),
	}, Rules: []syntax.Rule{
		syntax.ExactlyOne("what it adds", "args", "env", "file", "chartValues", "installation", "main", "object", "sample"),
		syntax.GoesWith("value", "env", "file"), syntax.GoesWith("from", "file"), syntax.AtMostOne("the content", "value", "from"),
		syntax.Also(func(f *syntax.Found) {
			if _, copies := f.At("from"); (a.Env != "" || a.File != "") && !copies {
				f.Need("value")
			}
		}),
	}}
}

func (d reader) manifests(name, about string, to *Manifests) syntax.Field {
	f := d.path(name, about, &to.Path).OrMapping(d.r.Tree(name, about, &to.Content))
	f.Type = "an object as in a manifest, or a path"
	return f
}

// path declares a field with a path in the repository. A project file comes with a checkout, so it must not be able to
// put the user's other files into a run.
func (d reader) path(name, about string, to *string) syntax.Field {
	return d.r.Name(name, about, to, func(n syntax.Name) {
		dir := userfile.RealPath(userfile.Absolute(d.dir))
		*to = filepath.Join(dir, filepath.FromSlash(n.Text))
		switch _, err := os.Stat(*to); {
		case n.Text == "" || strings.Contains(n.Text, Blank): // both are reported elsewhere
		case filepath.IsAbs(n.Text) || escapes(repositoryOf(dir), *to):
			d.r.Errorf(n.Pos, "%s: expected a relative path that stays inside the repository, found %s: copy the file into the repository", name, n.Text)
		case err != nil:
			d.r.Errorf(n.Pos, "%s: the path %s does not exist; it is relative to the folder of this file", name, n.Text)
		}
	})
}

// escapes reports whether a path, or a link below it, leads out of the folder root.
func escapes(root, path string) (outside bool) {
	isOutside := func(name string) bool {
		relative, _ := filepath.Rel(root, userfile.RealPath(name)) // cannot fail: both paths are absolute
		return !filepath.IsLocal(relative)
	}
	if isOutside(path) {
		return true
	}
	_ = filepath.WalkDir(userfile.RealPath(path), func(name string, entry fs.DirEntry, _ error) error { // what cannot be read cannot be copied either
		outside = outside || entry != nil && entry.Type()&fs.ModeSymlink != 0 && isOutside(name)
		return nil
	})
	return outside
}

// repositoryOf returns the root of the git checkout that has a folder, or else the folder itself.
func repositoryOf(dir string) string {
	for at := dir; at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			return at
		}
	}
	return dir
}

func (d reader) checkConflicts(all List) {
	first := map[string]syntax.Pos{}
	for i := range all {
		for _, other := range all {
			if other.File != "" && other.From == "" && strings.HasPrefix(all[i].File, other.File+"/") {
				d.r.Errorf(all[i].Pos, "the answer on line %d makes %s a file, so nothing can be below it", other.Pos.Line, other.File)
			}
		}
		for _, subject := range all[i].subjects() {
			if at, known := first[subject]; known {
				d.r.Errorf(all[i].Pos, "%s is already set by the answer on line %d: keep one of the two", subject, at.Line)
			} else {
				first[subject] = all[i].Pos
			}
		}
	}
}

// CheckBlanks reports each Blank that is left below a node. A stub has blanks too, so the node is the whole file.
func CheckBlanks(r *syntax.Reader, n *yaml.Node) {
	if strings.Contains(n.Value, Blank) {
		r.Errorf(r.Pos(n), "expected a value, found the blank %s: replace it, or delete the entry", Blank)
	}
	for _, child := range n.Content {
		CheckBlanks(r, child)
	}
}
