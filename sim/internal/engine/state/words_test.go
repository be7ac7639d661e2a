package state

import (
	"strings"
	"testing"
)

func TestMeaningOf(t *testing.T) {
	for want, texts := range map[Meaning]string{
		Silent:  "Assembled,Created,ScaleUp,Stopped,Notified,",
		Failed:  "Failed,reconcilefailed,CrashLoopBackOff,Unhealthy,NotAllowed",
		Waiting: "Pending,INPROGRESS,NotReady,Unready,Initialized,Upgrading,red",
		Negated: "NotConfigured,not running",
		Working: "Running,green,Completed,Cluster in healthy state",
	} {
		for text := range strings.SplitSeq(texts, ",") {
			if got := MeaningOf(text); got != want {
				t.Errorf("%q: got %d, want %d", text, got, want)
			}
		}
	}
}

func TestNamesProblem(t *testing.T) {
	for want, names := range map[bool]string{
		true:  "Err lastError IsDown replication_lag TimedOut Paused Unreachable UnassignedShards Disabled NotReady",
		false: "Flag Discovered Download DiskOK Units Notes Override Deadline",
	} {
		for name := range strings.FieldsSeq(names) {
			if NamesProblem(name) != want {
				t.Errorf("%s: want %t", name, want)
			}
		}
	}
}

func TestHealthiest(t *testing.T) {
	for values, want := range map[string]string{"Initialized Provisioned Running": "Running", "NotReady ReadyToUse": "ReadyToUse", "Pending Failed": ""} {
		if got := Healthiest(strings.Fields(values)); got != want {
			t.Errorf("%s: got %q, want %q", values, got, want)
		}
	}
}

func TestNegatedConditionIsNotGood(t *testing.T) {
	if !isGoodCondition("DiskReady") || isGoodCondition("DiskNotReady") {
		t.Error("want only DiskReady to be good")
	}
}

func TestEndsWork(t *testing.T) {
	for want, names := range map[bool]string{true: "Succeeded Complete Cancelled Failed BackupError", false: "Ready Running Pending Created"} {
		for name := range strings.FieldsSeq(names) {
			if EndsWork(name) != want {
				t.Errorf("%s: want %t", name, want)
			}
		}
	}
}
