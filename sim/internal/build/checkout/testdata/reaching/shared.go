package main

import (
	"errors"
	"os"
	"os/exec"
	"strings"
)

// sh runs a script in a folder, and returns the words that it prints.
func sh(dir, script string) string {
	output := must(os.CreateTemp("", "")) // virtual time would advance during the wait for a pipe
	defer output.Close()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	cmd.Stdout, cmd.Stderr = output, output
	err := cmd.Run()
	expect(err == nil, "no error from "+script, err, content(output.Name()))
	return strings.Join(strings.Fields(content(output.Name())), " ")
}

func list(dir string) string {
	var names []string
	for _, entry := range must(os.ReadDir(dir)) {
		names = append(names, entry.Name())
	}
	return strings.Join(names, " ")
}

// shareFiles checks that the operator and its programs see each other's changes. The scratch directory "both" has the files
// a to c, and the folders p to s with a file each.
func shareFiles() {
	at := func(name string) string { return scratch("both", name) }
	expect(os.Remove(at("p")) != nil, "that a folder with a file stays")
	err := errors.Join(
		os.WriteFile(at("new"), []byte("new"), 0o600), os.Remove(at("a")), os.Rename(at("p"), at("moved")),
		os.RemoveAll(at("q")), os.Mkdir(at("q"), 0o700), os.MkdirAll("/only/here", 0o700), os.WriteFile("/bin/added", []byte("added"), 0o600),
	)
	expect(err == nil, "no error from files", err)
	const entries = "b c moved new q r s"
	expect(list(at("")) == entries && list(at("q")) == "", "the operator's own changes", list(at("")), list(at("q")))
	seen := sh(at(""), "ls; ls q; ls /only; cat new moved/file /bin/added /var/run/secrets/kubernetes.io/serviceaccount/token")
	expect(seen == entries+" here newoldaddedtoken", "that a program sees the operator's files", seen)

	sh(at(""), "printf edited >b; rm c new; rm -r r s; mkdir s; touch s/other")
	seen = list(at("")) + "," + list(at("s")) + "," + content(at("b")) + content(at("r/file")) + content(at("s/file"))
	expect(seen == "b moved q s,other,edited", "that the operator sees a program's changes", seen)
	err = os.Mkdir(at("r"), 0o700)
	expect(err == nil && list(at("r"))+sh(at(""), "ls r") == "", "an empty folder in place of a removed one", err)
}
