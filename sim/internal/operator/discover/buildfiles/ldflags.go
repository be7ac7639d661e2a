package buildfiles

import (
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	// versionTag matches an image tag that is a version number.
	versionTag = regexp.MustCompile(`:(v?\d+\.\d+[\w.+-]*)(?:@|$)`)
	// versionVariable matches a linker flag that sets a Go variable to the project's version.
	versionVariable = regexp.MustCompile(`-X[ =]['"]?((?:[\w./-]|\$[({]\w+[)}])+)\.((?i:build|git)?[vV]ersion)=`)
	// linkedVariable matches a linker flag that sets any Go variable. Its group is the argument, with any quotes.
	linkedVariable = regexp.MustCompile(`-X[ =]+('[^']*'|"[^"]*"|[^\s"'=]+=["']?[^\s"']*)`)
)

// LinkerFlags returns the flags that set a program's variables as the build of its image does. Some operators compare
// their version with that of the objects in the cluster. If the installed image has a version as its tag, the program
// gets that version, as in a release build.
func (b *BuildFiles) LinkerFlags(program, image string) []string {
	flags, isSet := "", map[string]bool{}
	set := func(variable, value string) {
		if name, isMain := strings.CutPrefix(variable, "main."); isMain { // in a test binary, package main has its import path
			variable = path.Join(b.module(), filepath.ToSlash(program)) + "." + name
		}
		flag := "-X=" + variable + "=" + value
		if value == "" || isSet[variable] || strings.ContainsAny(flag, unknownValue+"`'\"\\") {
			return
		}
		if strings.ContainsAny(flag, " \t") {
			flag = "'" + flag + "'"
		}
		flags, isSet[variable] = flags+" "+flag, true
	}
	if version := versionTag.FindStringSubmatch(image); version != nil {
		for _, found := range versionVariable.FindAllStringSubmatch(b.text, -1) {
			set(expandBuildVariables(b.text, found[1])+"."+found[2], version[1])
		}
	}
	for _, found := range linkedVariable.FindAllStringSubmatch(b.imageBuildCommand(program), -1) {
		variable, value, _ := strings.Cut(strings.Trim(found[1], `'"`), "=")
		if strings.Contains(variable, ".") {
			set(variable, strings.Trim(value, `'"`))
		}
	}
	if flags == "" {
		return nil
	}
	return []string{"-ldflags=-s -w" + flags}
}
