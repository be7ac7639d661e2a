package bugreport

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestRedactionKeepsNamesAndEnumValues(t *testing.T) {
	for _, c := range []struct {
		name, secret, spec string
		// kept and gone are parts of the report as JSON.
		kept, gone []string
	}{
		{
			name: "a user name that is also an image and an enum value", secret: "username: postgres, password: plum",
			spec: "engine: postgres, engines: [postgres], image: 'example/postgres:16', secretName: postgres-auth, selector: {postgres/role: postgres}, copy: plum",
			kept: []string{`"engine":"postgres"`, `"engines":["postgres"]`, `"example/postgres:16"`, `"postgres-auth"`, `"postgres/role":"postgres"`},
			gone: []string{"plum", `"username":"postgres"`},
		},
		{
			name: "a password that is also an image", secret: "password: postgres",
			spec: "engine: postgres, imageName: 'postgres:16', adminPassword: postgres, args: [-p, postgres], users: ['admin:postgres'], run: login with postgres, " +
				"url: 'postgres://app:postgres@postgres:5432'",
			kept: []string{`"engine":"postgres"`, `"postgres:16"`, "postgres://app:redacted1@postgres:5432"},
			gone: []string{`assword":"postgres"`, `"-p","postgres"`, "admin:postgres", "with postgres"},
		},
		{
			name: "a password that is a word, but no name", secret: "db-pass: plumtree, other: plum7seed",
			spec: "login: plumtree, host: plum7seed.example, image: 'example/plum7seed:1'",
			gone: []string{"plum"},
		},
		{
			name: "the key of a reported Secret", secret: "password: plum, s3-key2: s3-key2",
			spec: "secretKey: password, from: {key: password}, apiKey: s3-key2, env: [{name: PASSWORD_KEY, value: password}]",
			kept: []string{`"secretKey":"password"`, `"key":"password"`, `"apiKey":"s3-key2"`, `"value":"password"`},
			gone: []string{"plum", `"s3-key2":"s3-key2"`},
		},
		{
			name: "the key of another Secret", secret: "a: b",
			spec: "data: [{secretKey: token, remoteRef: {key: a}}], s3: {secretName: s3, accessKey: access-id, secretKey: plum7seed}, dbRef: {secretKey: admin}",
			kept: []string{`"secretKey":"token"`, `"accessKey":"access-id"`, `"secretKey":"admin"`},
			gone: []string{"plum"},
		},
		{
			name: "a credential in a field of the same name", secret: "password: password",
			spec: "s3: {secretKey: plumtree}, password: password",
			gone: []string{"plum", `"password":"password"`},
		},
	} {
		r := read(t, "apiVersion: example.com/v1\nkind: Store\nmetadata: {name: a}\nspec: {"+c.spec+"}\n---\n"+
			"apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {"+c.secret+"}\n")
		all, _ := json.Marshal(r)
		if len(r.Manifests) != 2 {
			t.Fatalf("%s: want two manifests in %s", c.name, all)
		}
		for _, part := range c.kept {
			if !strings.Contains(string(all), part) {
				t.Errorf("%s: want %s in %s", c.name, part, all)
			}
		}
		for _, part := range c.gone {
			if strings.Contains(string(all), part) {
				t.Errorf("%s: want no %s in %s", c.name, part, all)
			}
		}
	}
}

func TestOrdinaryWordsOfASecretStayOutOfLogLines(t *testing.T) {
	r := read(t, "INFO logging in as postgres\n\napiVersion: v1\nkind: Secret\nmetadata: {name: postgres}\ndata: {username: cG9zdGdyZXM=}\n")
	all, _ := json.Marshal(r.Manifests)
	if bodies(r) != "logging in as redacted1" || !strings.Contains(string(all), `"name":"postgres"`) || strings.Contains(string(all), "cG9zdGdyZXM") {
		t.Errorf("got %s and %s", bodies(r), all)
	}
}
