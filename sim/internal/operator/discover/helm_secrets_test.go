package discover

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const computedSecret = `{{ $hash := sha256sum .Values.db.seed }}
apiVersion: v1
kind: Secret
metadata: {name: login, annotations: {checksum: "{{ $hash }}"}}
data:
  hash: {{ b64enc $hash }}
  raw: "{{ $hash }}"
  url: {{ printf "postgres://%s/%s" .Values.db.host $hash | b64enc }}
  login: {{ printf "gears:%s" $hash | b64enc | printf "auth %s" | b64enc }}
  password: {{ printf "%s-suffix" .Values.db.seed | b64enc }}
  key: {{ genPrivateKey "ed25519" | b64enc }}
`

func TestOnlyTheComputedWordsOfASecretAreReplaced(t *testing.T) {
	const seed = "dummy-of-the-values"
	dir := testfiles.New(t, map[string]string{
		"go.mod": "", "gears/Chart.yaml": "{apiVersion: v2, name: gears, version: 1.0.0}", "gears/templates/login.yaml": computedSecret,
		"gears/values.yaml": "db:\n  host: database.example\n  seed: " + seed + "\n",
	})
	t.Chdir(dir)
	render := func() (data map[string]string, checksum string) {
		r, err := helm.RenderWith(dir, "gears", nil, "")
		if err != nil || len(r.Objects) != 1 {
			t.Fatalf("want one Secret, got %+v and %v", r, err)
		}
		mask.LearnSecret(r.Objects[0].Object)
		return r.Objects[0].Data(), r.Objects[0].GetAnnotations()["checksum"]
	}
	data, dummy := render()
	if hash := fmt.Sprintf("%x", sha256.Sum256([]byte(seed))); dummy == hash || len(dummy) != len(hash) {
		t.Fatalf("want another word of the same length as %s, got %q", hash, dummy)
	}
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	raw, _ := base64.StdEncoding.DecodeString(dummy)
	want := map[string]string{
		"hash": dummy, "raw": string(raw), "url": "postgres://database.example/" + dummy, "login": "auth " + encode("gears:"+dummy),
		"password": seed + "-suffix", "key": data["key"],
	}
	if again, _ := render(); !maps.Equal(data, want) || !maps.Equal(again, want) {
		t.Errorf("want %q twice, got %q and %q", want, data, again)
	}

	text := fmt.Sprintf("url: %s\nkey: %s\npassword: %s\n", data["url"], encode(data["key"]), data["password"])
	saved := string(mask.File("found.yaml", []byte(text)))
	if strings.Count(saved, "masked") != 1 || !strings.Contains(saved, "password: masked-seed-") || !strings.Contains(saved, encode(data["key"])) {
		t.Errorf("want a stand-in only for the part of the password that the repository has, got\n%s", saved)
	}
	if restored := string(mask.Restore("found.yaml", []byte(saved))); restored != text {
		t.Errorf("want\n%sgot\n%s", text, restored)
	}
}
