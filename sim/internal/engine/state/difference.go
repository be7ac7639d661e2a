package state

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
)

// A Change is the way in which an object or a field differs from what is expected.
type Change string

// The changes. They appear in the IDs of findings, and must not change.
const (
	Missing   Change = "missing"
	Extra     Change = "extra"
	Changed   Change = "changed"
	Recreated Change = "recreated"
	Stuck     Change = "stuck" // a pod does not become ready, or a deletion does not end
)

// A Difference is one way in which a state differs from the expected one.
type Difference struct {
	Object engine.Ref
	// Field is a path such as spec.template.spec.containers[web].image, or "" for the whole object.
	Field  string
	Change Change
	// Expected and Found are the values of the field, or nil. If the change is Stuck, Found says in
	// which state.
	Expected, Found any
}

func (d Difference) String() string {
	d = d.WithoutSecretData()
	switch {
	case d.Change == Stuck:
		return fmt.Sprintf("%s stays %v", d.Object, d.Found)
	case d.Change == Recreated && d.Field != "":
		return fmt.Sprintf("%s gets %s again after the operator has cleaned it up", d.Object, d.Field)
	case d.Change == Recreated:
		return d.Object.String() + " is created again"
	case d.Field == "" && d.Change == Missing:
		return d.Object.String() + " is missing"
	case d.Field == "":
		return d.Object.String() + " exists, but should not"
	case d.Change == Missing:
		return fmt.Sprintf("%s lacks %s: expected %s", d.Object, d.Field, short(d.Expected, nil))
	case d.Change == Extra:
		return fmt.Sprintf("%s has %s: expected none, found %s", d.Object, d.Field, short(d.Found, nil))
	}
	return fmt.Sprintf("%s has another %s: expected %s, found %s", d.Object, d.Field, short(d.Expected, d.Found), short(d.Found, d.Expected))
}

// DescribeChange words a difference between an earlier state, which is Expected, and a later one. Unlike Difference.String,
// it calls neither state right.
func DescribeChange(d Difference) string {
	d = d.WithoutSecretData()
	switch {
	case d.Change == Stuck || d.Change == Recreated:
		return d.String()
	case d.Field == "" && d.Change == Missing:
		return d.Object.String() + ": before present, after absent"
	case d.Field == "":
		return d.Object.String() + ": before absent, after present"
	case d.Change == Missing:
		return fmt.Sprintf("%s loses %s: before %s, after none", d.Object, d.Field, short(d.Expected, nil))
	case d.Change == Extra:
		return fmt.Sprintf("%s gets %s: before none, after %s", d.Object, d.Field, short(d.Found, nil))
	}
	return fmt.Sprintf("%s changes %s: before %s, after %s", d.Object, d.Field, short(d.Expected, d.Found), short(d.Found, d.Expected))
}

// WithoutSecretData hides the values if they are the data of a Secret.
func (d Difference) WithoutSecretData() Difference {
	if d.Field != "" && BareKind(d.Object.Kind) == secretdata.Kind {
		secret := engine.Ref{Kind: secretdata.Kind}
		d.Expected = secretdata.Field(secret, d.Field, d.Expected)
		d.Found = secretdata.Field(secret, d.Field, d.Found)
	}
	return d
}

// maxValue is the length at which a message cuts a value off.
const maxValue = 60

// short formats a value. Of a long one it shows the part in which it starts to differ from other.
func short(value, other any) string {
	text, beside := []rune(jsonobj.Format(value)), []rune(jsonobj.Format(other))
	same := 0
	for same < min(len(text), len(beside)) && text[same] == beside[same] {
		same++
	}
	if max(len(text), len(beside)) > maxValue && same > maxValue/2 {
		text = append([]rune("..."), text[same-maxValue/4:]...)
	}
	if len(text) > maxValue {
		text = append(text[:maxValue], []rune("...")...)
	}
	return string(text)
}

// freeKeys matches the path of a map whose keys the user chooses.
var freeKeys = regexp.MustCompile(`^(data|binaryData|stringData)\b|\.(labels|annotations|matchLabels|nodeSelector|limits|requests)\b`)

var itemName = regexp.MustCompile(`\[[^\]]*\]`)

// Symptom describes the difference without names, indexes or values. The IDs of findings digest the
// text, so it must not change.
func (d Difference) Symptom() string {
	field := d.Path()
	if at := freeKeys.FindStringIndex(field); at != nil {
		field = field[:at[1]]
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s %s", d.Change, d.Object.Kind, field))
}

// Path returns the field without the names of list items, and without the keys of labels and the like.
// The keys of a ConfigMap or Secret stay, because the operator chooses them.
func (d Difference) Path() string {
	field := itemName.ReplaceAllString(d.Field, "")
	if at := freeKeys.FindStringIndex(field); at != nil && at[0] > 0 {
		field = field[:at[1]]
	}
	return field
}

// A Diff is a Difference in one leaf, with the objects that it is about. Either may be nil.
type Diff struct {
	Difference
	ExpectedObject, FoundObject *Object
}

// Either returns the object of the found state, or else that of the expected one.
func (d Diff) Either() *Object { return cmp.Or(d.FoundObject, d.ExpectedObject) }

// A DiffKey identifies a diff across runs.
type DiffKey struct {
	Role   engine.Ref
	field  string
	change Change
}

// Key returns what identifies the difference across runs.
func (d Diff) Key() DiffKey { return DiffKey{RoleOf(d.Either()), d.Field, d.Change} }

// Derived reports whether the diff is about a status or a pod, which follow from other objects.
func (d Diff) Derived() bool {
	return IsStatus(d.Field) || d.Object.Kind == "Pod" && d.Change != Recreated && d.Field != "metadata.finalizers" || d.Object.Kind == "ReplicaSet"
}

// rank orders diffs by how much they tell about their cause.
func (d Diff) rank() int {
	switch {
	case IsStatus(d.Field):
		return 5
	case d.Derived():
		return 4
	case d.Change == Stuck || d.Change == Recreated:
		return 0
	case d.Field == "":
		return 1
	case strings.HasPrefix(d.Field, "metadata."):
		return 3
	}
	return 2
}

// widest returns the difference of the highest field that one side lacks as a whole.
func (d Diff) widest() Difference {
	has, lacks := d.ExpectedObject, d.FoundObject
	if d.Change == Extra {
		has, lacks = lacks, has
	}
	if d.Field == "" || d.Change != Missing && d.Change != Extra {
		return d.Difference
	}
	for i, c := range d.Field + "." {
		path := d.Field[:i]
		value := has.Last().Fields().branches[path]
		if c != '.' && c != '[' || value == nil || lacks.Last().Fields().branches[path] != nil {
			continue
		}
		if _, isList := value.([]any); isList || path == "metadata" || path == "spec" || path == "status" || freeKeys.MatchString(path) || strings.HasSuffix(path, ".metadata") {
			continue // name the item or the key
		}
		if d.Field = path; d.Change == Missing {
			d.Expected = value
		} else {
			d.Found = value
		}
		break
	}
	return d.Difference
}

// Ranked returns the differences, the most telling first.
func Ranked(diffs []Diff) (all []Difference) {
	diffs = slices.Clone(diffs)
	slices.SortStableFunc(diffs, func(a, b Diff) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), CompareRefs(a.Object, b.Object), cmp.Compare(a.Field, b.Field))
	})
	for _, d := range diffs {
		wide := d.widest()
		if n := len(all) - 1; n < 0 || all[n].Object != wide.Object || all[n].Field != wide.Field || all[n].Change != wide.Change {
			all = append(all, wide)
		}
	}
	return all
}

// Where returns the diffs that satisfy keep, in a new slice.
func Where(diffs []Diff, keep func(Diff) bool) (kept []Diff) {
	for _, d := range diffs {
		if keep(d) {
			kept = append(kept, d)
		}
	}
	return kept
}
