package isolation

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

func TestFateOfVariables(t *testing.T) {
	for want, variables := range map[fate][]string{
		withheld: {
			"KUBECONFIG=/a", "GITHUB_TOKEN=a", "HELM_KUBETOKEN=a", "PGPASSWORD=a", "MYSQL_PWD=a", "AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=a",
			"AWS_WEB_IDENTITY_TOKEN_FILE=/a", "GOOGLE_APPLICATION_CREDENTIALS=/a", "SSH_AUTH_SOCK=/a", "GIT_ASKPASS=/a", "DOCKER_AUTH_CONFIG={}",
			"ACTIONS_ID_TOKEN_REQUEST_URL=a", "OPENAI_API_KEY=a", "npm_config_authToken=a", "GH_PAT=a",
			"DATABASE_URL=postgres://admin:hunter22@localhost/db", "HTTPS_PROXY=http://me:hunter22@localhost", "CI_THING=ghp_" + strings.Repeat("a1", 18),
		},
		passed: {
			"PATH=/bin", "TZ=UTC", "WATCH_NAMESPACE=a", "AWS_REGION=a", "ENABLE_WEBHOOKS=false", "WEBHOOK_SECRET_NAME=a", "ENABLE_AUTH=true", "GITHUB_TOKEN=",
			"GIT_AUTHOR_EMAIL=a@localhost", "KEYCLOAK_IMAGE=a", "OLDPWD=/a", "HTTPS_PROXY=http://localhost:3128", "XDG_DATA_DIRS=/a",
		},
		managed: {"HOME=/a", "PWD=/a", "XDG_CONFIG_HOME=/a", "XDG_RUNTIME_DIR=/a", "VMREPLAY_POD=/a"},
	} {
		for _, variable := range variables {
			name, value, _ := strings.Cut(variable, "=")
			if got := fateOf(name, value); got != want {
				t.Errorf("%s: want the fate %d, got %d", variable, want, got)
			}
		}
	}
}

// A dot folder of the home is hidden unless the pod needs something in it, also through a link.
func TestHiddenFiles(t *testing.T) {
	home := testfiles.New(t, map[string]string{".kube/config": "", ".netrc": "", ".tools/bin/helm": "", ".work/operator/go.mod": "", "notes": "", "a.yaml": "", "b.yaml": ""})
	at := func(name string) string { return filepath.Join(home, name) }
	if err := os.Symlink(at(".work/operator"), at("checkout")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	t.Setenv("PATH", at(".tools/bin"))
	t.Setenv("XDG_CACHE_HOME", at("cache"))
	t.Setenv("KUBECONFIG", strings.Join([]string{at("a.yaml"), at("b.yaml"), os.DevNull, home}, ":"))
	v := NewView(at("checkout"))
	got := slices.DeleteFunc(slices.Clone(v.hidden), func(path string) bool { return !strings.HasPrefix(path, home) && path != os.DevNull })
	if diff := cmp.Diff([]string{at("a.yaml"), at("b.yaml"), at(".kube"), at(".netrc")}, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	env := v.Environ([]string{"KUBECONFIG=a", "XDG_CACHE_HOME=a", "PATH=a"})
	if want := []string{"PATH=a", "HOME=" + podHome}; !slices.Equal(env[:2], want) {
		t.Errorf("want %q first, got %q", want, env)
	}
}

func TestMarkKeepsTheStricterValue(t *testing.T) {
	doc, err := yamledit.Parse([]byte("controllers: [{name: a}, {name: b, startedPrograms: refused}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	Isolated.Mark(doc.Root)
	const want = "controllers: [{name: a, startedPrograms: isolated}, {name: b, startedPrograms: refused}]\n"
	if got, err := doc.Bytes(); err != nil || string(got) != want {
		t.Errorf("want %q, got %q, %v", want, got, err)
	}
}

func TestWorkerInheritsThePolicy(t *testing.T) {
	name, value, _ := strings.Cut(Settings{Programs: Refused}.Variables()[0], "=")
	t.Setenv(name, value)
	if got := (Settings{Programs: Isolated}).Policy(); got != Refused {
		t.Errorf("want %q, got %q", Refused, got)
	}
}
