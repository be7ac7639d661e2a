package cluster_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// runStagesTwice runs a KWOK Stage on the test's Widget object twice, checks that both runs agree, and
// returns the Widget and the steps.
func runStagesTwice(t *testing.T, spec string) (map[string]any, string) {
	t.Helper()
	var objects [2]map[string]any
	var steps [2]string
	for i := range 2 {
		s, err := startStages(t, stage(widget, spec))
		if err != nil {
			t.Fatal(err)
		}
		s.Engine.Advance(time.Hour)
		objects[i], steps[i] = s.Object("Widget", "default/a"), strings.Join(s.Deeds(), "\n")
	}
	if diff := cmp.Diff(objects[0], objects[1]) + cmp.Diff(steps[0], steps[1]); diff != "" {
		t.Errorf("two runs differ:\n%s", diff)
	}
	return objects[0], steps[0]
}

// after90s returns a KWOK Stage that writes the result of a template pipeline to status.value after
// 90 s.
func after90s(pipeline string) string {
	return notDone + "delay: {durationMilliseconds: 90000}\nnext:\n  statusTemplate: |\n    phase: Done\n    value: {{ " + pipeline + " | Quote }}"
}

// setLocalZone makes the machine's time zone differ from UTC for one test.
func setLocalZone(t *testing.T) {
	local := time.Local
	time.Local = time.FixedZone("east", 5*3600)
	t.Cleanup(func() { time.Local = local })
}

func TestStagesTemplateFunctions(t *testing.T) {
	setLocalZone(t)
	const created, dict = `toDate "2006-01-02T15:04:05Z" .metadata.creationTimestamp`, `(dict "d" 4 "a" 1 "e" 5 "c" 3 "b" 2)`
	for _, c := range []struct{ pipeline, want string }{
		{`StartTime`, `2030-01-01T00:00:00Z`},
		{`Now`, `2030-01-01T00:01:30\.\d+Z`},
		{`now | dateModify "1h" | date "15:04:05"`, `01:01:30`},
		{`date "2006 15:04" 60`, `1970 00:01`},
		{`date "15:04:05" "not a time"`, `00:01:30`},
		{`dateInZone "15:04" now "Local"`, `00:01`},
		{`date_in_zone "15:04" now "UTC"`, `00:01`},
		{`htmlDate now`, `2030-01-01`},
		{`htmlDateInZone now "UTC"`, `2030-01-01`},
		{created + ` | ago`, `1m30s`},
		{created + ` | durationRound`, `1m`},
		{`mustToDate "2006" "1970" | unixEpoch`, `0`},
		{`randAlpha 30`, `[a-zA-Z]{30}`},
		{`randAlphaNum 30`, `[a-zA-Z0-9]{30}`},
		{`randNumeric 30`, `\d{30}`},
		{`randAscii 30`, `[ -~]{30}`},
		{`randBytes 6`, `[\w+/]{8}`},
		{`randInt 1000000 2000000`, `1\d{6}`},
		{`eq uuidv4 uuidv4`, `false`},
		{`uuidv4`, `[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`},
		{`shuffle "abcdefghij"`, `[a-j]{10}`},
		{`encryptAES "key" "text"`, `[\w+/]{43}=`},
		{`encryptAES "key" "text" | decryptAES "key"`, `text`},
		{`keys ` + dict + ` | join ""`, `abcde`},
		{`values ` + dict + ` | join ""`, `12345`},
		{`semverCompare ">1.2" "1.3.0"`, `true`},
		{`kebabcase "NotReady"`, `not-ready`},
		{`mulf .spec.replicas 1.5`, `4\.5`},
	} {
		t.Run(c.pipeline, func(t *testing.T) {
			object, steps := runStagesTwice(t, after90s(c.pipeline))
			if got := fakekit.String(object, "status", "value"); !regexp.MustCompile("^" + c.want + "$").MatchString(got) {
				t.Errorf("want %s, got %q after\n%s", c.want, got, steps)
			}
		})
	}
}

func TestTemplateCannotModifyStoredObject(t *testing.T) {
	object, _ := runStagesTwice(t, after90s(`(set .spec "replicas" 9).replicas`))
	if value, replicas := fakekit.String(object, "status", "value"), fakekit.Field(object, "spec", "replicas"); value != "9" || replicas != int64(3) {
		t.Errorf("want 9 in the template and 3 in the object, got %s and %v", value, replicas)
	}
}

func TestNamedTimeZoneFailsTheWrite(t *testing.T) {
	s, err := startStages(t, stage(widget, after90s(`dateInZone "15" now "Asia/Tokyo"`)))
	if err != nil {
		t.Fatal(err)
	}
	if s.Engine.Advance(time.Hour); len(s.Deeds(`time zone "Asia/Tokyo" is not supported`)) == 0 {
		t.Errorf("want a failed write that names the zone, got %q", s.Deeds())
	}
}

func TestUnsupportedFunctionsAreRejectedByName(t *testing.T) {
	names := strings.Fields(`env expandenv getHostByName bcrypt htpasswd genPrivateKey genCA genCAWithKey
		genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey`)
	_, err := startStages(t, stage(widget, after90s(strings.Join(names, " | "))))
	for _, name := range names {
		if want := fmt.Sprintf("stage.yaml:6:3: spec: template function %q is not supported, because ", name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	if _, err = startStages(t, stage(widget, after90s(`env "A"`))); err == nil || strings.Count(err.Error(), "not supported") != 1 {
		t.Errorf("want only env rejected, got %v", err)
	}
}

func TestStagesCELFunctions(t *testing.T) {
	for _, condition := range []string{
		`Now() - timestamp(self.metadata.creationTimestamp) < duration("1s") && Now().getFullYear() == 2030`,
		`int(UnixSecond(Now())) == 1893456000 && Now().UnixSecond() == UnixSecond(Now())`,
		`SinceSecond(self) > 0.0 && self.SinceSecond() < 1.0`,
		`Rand() != Rand() && [1, 2, 3].all(i, Rand() >= 0.0 && Rand() < 1.0)`,
		`Quantity("1Gi") > Quantity("1G") && Quantity("1") <= "1000m".Quantity() && Quantity("1") != Quantity("2")`,
		`Quantity("1") + Quantity("500m") - Quantity("2") == -Quantity("0.5")`,
		`Quantity("100m") * self.spec.replicas == Quantity("0.3") && Quantity("1") / 4.0 == Quantity("250m")`,
		`string(Quantity("1Ki") + Quantity("1Ki")) == "2Ki" && double(Quantity("250m") * 2u) == 0.5`,
	} {
		t.Run(condition, func(t *testing.T) {
			object, _ := runStagesTwice(t, "selector: {matchExpressions: [{key: .status, operator: DoesNotExist}, {cel: {expression: '"+condition+"'}}]}\n"+done)
			if fakekit.String(object, "status", "phase") != "Done" {
				t.Error("want the condition to hold")
			}
		})
	}
}

func TestStagesDelayExpressions(t *testing.T) {
	setLocalZone(t)
	for _, c := range []struct{ from, want string }{
		{`cel: {expression: 'Now() + duration("7s")'}`, `7\.00\ds`},
		{`cel: {expression: '(4.0 + Rand()) * 1e9'}`, `4\.\d{4,}s`},
		{`cel: {expression: 'Quantity("3G")'}`, `3\.00\ds`},
		{`cel: {expression: 'Quantity("1") / 0'}`, `9\.00\ds`},
		{`cel: {expression: 'Quantity("much")'}`, `9\.00\ds`},
		{`jq: {expression: 'now | strflocaltime("%H2s")'}`, `2\.00\ds`},
	} {
		t.Run(c.from, func(t *testing.T) {
			_, steps := runStagesTwice(t, notDone+"delay: {durationMilliseconds: 9000, durationFrom: {"+c.from+"}}\n"+done)
			if !regexp.MustCompile("^" + c.want + " .*stage under-test").MatchString(steps) {
				t.Errorf("want the stage after %s, got\n%s", c.want, steps)
			}
		})
	}
}
