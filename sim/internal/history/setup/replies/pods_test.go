package replies

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// perPod returns the replies that depend on the pods, for a package that decodes GET /status into the type Status.
func perPod(t *testing.T, code string, r AppRequest) (all []Reply) {
	t.Helper()
	code = "package c\nfunc ask() { var s Status; json.Unmarshal(get(\"/status\"), &s) }\n" + code
	for _, reply := range Open(testfiles.New(t, map[string]string{"c/c.go": code}), func(string) string { return "" }).For(r) {
		if reply.PerPod {
			all = append(all, reply)
		}
	}
	return all
}

// answersOf returns what each of n running pods answers, on one line and without quotes.
func answersOf(t *testing.T, r Reply, n int) string {
	t.Helper()
	var peers []any
	for i := range n {
		peers = append(peers, map[string]any{"metadata": map[string]any{"name": fmt.Sprint("db-", i)}, "status": map[string]any{"podIP": fmt.Sprint("10.0.0.", i)}})
	}
	var answers []string
	for _, pod := range peers {
		answer, err := expr.Expand(r.Answer, map[string]any{"pod": pod, "peers": peers})
		if err != nil {
			t.Fatal(err)
		}
		text, _ := json.Marshal(answer)
		answers = append(answers, strings.ReplaceAll(string(text), `"`, ""))
	}
	return strings.Join(answers, " ")
}

var status = AppRequest{Keyword: "get", Target: "/status"}

// The sources use no word such as "leader", because the roles come from the types and the comparisons.
func TestRepliesOfPodsFitTogether(t *testing.T) {
	for name, c := range map[string]struct {
		code string
		want []string // for each variant, the answers of two pods
	}{
		"constants of a type": {`type Rank string
			const (Crew Rank = "crew"; Cadet Rank = "cadet"; Captain Rank = "captain"; Lost Rank = "ERROR")
			type Status struct{ Rank Rank }
			func count(all []Status) (n int) { for _, s := range all { if s.Rank == Lost { n-- }; if s.Rank == Captain { n++ } }; return }
			func other(j Job) bool { return j.Rank == "running" }`,
			[]string{"{rank:captain} {rank:crew}", "{rank:captain} {rank:cadet}"}},
		"cases of a switch": {`type Status struct{ Part string }
			func sort(s Status) error { switch s.Part { case "solo": a++; case "mute": return errMute; case "choir": b++ }; return nil }`,
			[]string{"{part:solo} {part:choir}", "{part:solo} {part:mute}", "{part:choir} {part:solo}", "{part:choir} {part:mute}"}},
		"one text, with characters of templates": {`type Status struct{ Part string }
			func first(s Status) bool { return s.Part == "it's ${x}" }`,
			[]string{"{part:it's ${x}} {part:other}"}},
		"a boolean": {`type Status struct{ Writable, Ready, Spare bool }
			func pick(s Status) bool { return s.Ready && s.Writable }`,
			[]string{
				"{ready:true,spare:true,writable:true} {ready:true,spare:true,writable:false}",
				"{ready:true,spare:true,writable:false} {ready:true,spare:true,writable:true}",
			}},
		"names and their number": {`type Status struct{ Crew []string; Size, Term int }
			func full(s, t Status) bool { return slices.Contains(s.Crew, pod.Name) && s.Size >= int(*spec.Replicas) && s.Term == t.Term }`,
			[]string{"{crew:[db-0,db-1],size:2,term:0} {crew:[db-0,db-1],size:2,term:0}"}},
		"an address, of the first pod or its own": {`type Status struct{ Source string }
			func follows(s Status) bool { return s.Source == first.Status.PodIP }`,
			[]string{"{source:10.0.0.0} {source:10.0.0.0}", "{source:10.0.0.0} {source:10.0.0.1}"}},
		"members with roles": {`type Status []struct{ Key, Part string }
			func first(s Status) bool { return s[0].Part == "solo" }`,
			[]string{"[{key:db-0,part:solo},{key:db-1,part:other}] [{key:db-0,part:solo},{key:db-1,part:other}]", "[{key:db-0,part:solo},{key:db-1,part:solo}] [{key:db-0,part:solo},{key:db-1,part:solo}]"}},
		"health is no role": {`type Status struct{ Color, Result string }
			func good(s Status) bool { return (s.Color == "yellow" || s.Color == "green") && s.Result != "failed" }`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, reply := range perPod(t, c.code, status) {
				got = append(got, answersOf(t, reply, 2))
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestAReplyMayBeDecodedIntoAField(t *testing.T) {
	const code = `type report struct{ Part string }
		type member struct{ *Pod; report }
		func poll() bool { m := member{}; json.Unmarshal(get("/report"), &m.report); json.Unmarshal(b, &unknown.report); return m.Part == "solo" }`
	all := perPod(t, code, AppRequest{Keyword: "get", Target: "/report"})
	if len(all) != 1 || answersOf(t, all[0], 3) != "{part:solo} {part:other} {part:other}" {
		t.Errorf("found %v", all)
	}
}

func TestInfoHasOneMasterAtAnySize(t *testing.T) {
	all := perPod(t, `func role() { client.Info(ctx).Result() }`, AppRequest{Keyword: Redis, Target: "INFO"})
	if len(all) != 1 {
		t.Fatalf("want one variant, found %v", all)
	}
	for _, n := range []int{1, 3, 5} {
		got := answersOf(t, all[0], n)
		if strings.Count(got, "role:master") != 1 || strings.Count(got, "role:slave") != n-1 || strings.Count(got, "master_host:10.0.0.0") != n {
			t.Errorf("%d pods answer %s", n, got)
		}
	}
}

func TestVariantsAreBounded(t *testing.T) {
	var fields, reads string
	for i := range 50 {
		fields, reads = fields+fmt.Sprintf("F%d bool;", i), reads+fmt.Sprintf("use(s.F%d);", i)
	}
	if all := perPod(t, "type Status struct{"+fields+"}\nfunc read(s Status) {"+reads+"}", status); len(all) != maxVariants {
		t.Errorf("want %d variants, found %d", maxVariants, len(all))
	}
}
