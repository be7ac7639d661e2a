package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// enterUntested enters a folder with copies of the scenarios in testdata/untested, after the replacements in their text.
func enterUntested(t *testing.T, replacements ...string) {
	t.Helper()
	files := map[string]string{}
	for _, name := range []string{"ignored.yaml", "late.yaml", "misspelled.yaml"} {
		files[name] = strings.NewReplacer(replacements...).Replace(readFile(t, "testdata/untested/"+name))
	}
	t.Chdir(t.TempDir())
	write(t, ".", files)
}

func TestAScenarioThatTestsNothingHasNoVerdict(t *testing.T) {
	enterUntested(t)
	for file, remedy := range map[string]string{"misspelled.yaml": "add allowAbsent: true", "ignored.yaml": "vmreplay/allow-ignored"} {
		for _, command := range []string{"run", "run --budget 2 --jobs 1", "explore --budget 2 --jobs 1"} {
			expect(t, append(strings.Fields(command), file), exitInconclusive, "untested", remedy)
		}
		expect(t, []string{"run", "--strict", file}, exitFailed, remedy)
	}
}

func TestAScenarioCanSayThatItMeansIt(t *testing.T) {
	enterUntested(t, "within: 30s}", "within: 30s, allowAbsent: true}",
		"{name: a, namespace: default}", "{name: a, namespace: default, annotations: {vmreplay/allow-ignored: spec.resourceClaims}}")
	expect(t, strings.Fields("run misspelled.yaml ignored.yaml"), exitOK)
	expect(t, strings.Fields("run misspelled.yaml --budget 2 --jobs 1"), exitOK)
}

func TestASearchNeedsEverySometimes(t *testing.T) {
	enterUntested(t, "within: 10s}", `within: 40s}, {name: rare, sometimes: 'configmaps().size() > 99'}`)
	search := strings.Fields("explore late.yaml --variant both --budget 2 --jobs 1")
	expect(t, strings.Fields("run late.yaml --variant both"), exitOK)
	expect(t, search, exitInconclusive, `"rare": sometimes was true in none of 2 schedules`)
	expect(t, mergeOfShards(t, search, exitOK), exitInconclusive, `"rare": sometimes`)

	write(t, ".", map[string]string{"late.yaml": strings.Replace(readFile(t, "late.yaml"), "name: rare,", "name: rare, allowAbsent: true,", 1)})
	expect(t, search, exitOK)
}

// mergeOfShards runs a search as two shards, which must have the given exit code. It returns the command that merges them.
func mergeOfShards(t *testing.T, search []string, code int) []string {
	t.Helper()
	for _, shard := range []string{"1", "2"} {
		flags := []string{"--format", "json", "--shard", shard + "/2"}
		write(t, ".", map[string]string{shard + ".json": expect(t, slices.Concat(search, flags), code)})
	}
	return []string{"merge", "1.json", "2.json"}
}

func TestASearchJudgesThePlainRunFirst(t *testing.T) {
	enterUntested(t)
	const reason = `check "comes-in-time" fails without any added fault`
	search := strings.Fields("explore late.yaml --variant both --budget 5 --jobs 1")
	for range 2 {
		expect(t, strings.Fields("run late.yaml --variant both --budget 5 --jobs 1"), exitFailed, reason)
	}
	expect(t, mergeOfShards(t, search, exitFailed), exitFailed, reason)

	const verdicts = "verdicts: {green: [none, scheduling-retry, target-pod-retry, wake], red: {both: [comes-in-time]}}\n"
	write(t, ".", map[string]string{"late.yaml": readFile(t, "late.yaml") + verdicts})
	expect(t, search, exitOK)
}

func TestASearchWaitsForARetry(t *testing.T) {
	shareBuildCache(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/retries")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	// The back-off grows to minutes if the user stores the Secret that much later, so that step is free.
	write(t, ".", map[string]string{"order.yaml": strings.Replace(readFile(t, "order.yaml"), "at: 5s", `when: "true", after: 5s`, 1)})
	expect(t, strings.Fields("run order.yaml --budget 30 --jobs 1"), exitOK, "30 schedules, 0 failed")
	expect(t, strings.Fields("explore order.yaml --budget 30 --jobs 1 --first --bound 1m"), exitFailed, "the state recovers after")

	withoutRetry := strings.Replace(readFile(t, "main.go"), "!reconcile(name);", "!reconcile(name) && wait < time.Second;", 1)
	write(t, ".", map[string]string{"main.go": withoutRetry})
	expect(t, strings.Fields("explore order.yaml --budget 30 --jobs 1 --first"), exitFailed, "ServiceAccount a is not created")

	withResync := strings.Replace(withoutRetry, "				time.Sleep(wait)\n			}\n", "				time.Sleep(wait)\n			}\n			time.Sleep(10 * time.Minute)\n			reconcile(name)\n", 1)
	write(t, ".", map[string]string{"main.go": withResync})
	expect(t, strings.Fields("explore order.yaml --budget 30 --jobs 1 --first"), exitFailed, "the state recovers after 10m")
}

func TestAMissingLabelLeavesAVerdictOnlyToASavedFinding(t *testing.T) {
	const check = `eventually: 'configmap("default/shopp") == null', within: 30s`
	for condition, codeIfSaved := range map[string]int{
		`configmap("default/shop").metadata.labels.blocked == "a"`:                                       exitOK,
		`configmap("default/shop").metadata.labels.color == "blue"`:                                      exitOK,
		`configmap("default/shop").metadata.labels.colour == "a"`:                                        exitInconclusive,
		`configmap("default/shop").metadata.labels.blocked == "a" || configmap("default/shopp") != null`: exitInconclusive,
	} {
		t.Run(condition, func(t *testing.T) {
			enterUntested(t, check, "never: '"+condition+"'", "{name: shop,", "{name: shop, labels: {color: red},")
			expect(t, strings.Fields("run misspelled.yaml"), exitInconclusive, "1 warning")
			expect(t, strings.Fields("run --strict misspelled.yaml"), exitFailed)
			const saved = "misspelled-none-shop-is-deleted-0123abcd"
			write(t, ".", map[string]string{saved + ".yaml": strings.Replace(readFile(t, "misspelled.yaml"), "name: misspelled", "name: "+saved, 1)})
			expect(t, []string{"run", saved + ".yaml"}, codeIfSaved)
		})
	}
}
