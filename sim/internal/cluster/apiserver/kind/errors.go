package kind

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// sortCauses sorts the causes of a validation error and rebuilds its message. Some validators
// iterate over maps, and runs must be deterministic.
func sortCauses(err error) error {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.ErrStatus.Details == nil || len(status.ErrStatus.Details.Causes) < 2 {
		return err
	}
	causes := status.ErrStatus.Details.Causes
	slices.SortStableFunc(causes, func(a, b metav1.StatusCause) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.Message, b.Message))
	})
	var texts []string
	for _, c := range causes {
		if text := c.Field + ": " + c.Message; !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	before, _, _ := strings.Cut(status.ErrStatus.Message, " is invalid: ")
	status.ErrStatus.Message = before + " is invalid: " + texts[0]
	if len(texts) > 1 {
		status.ErrStatus.Message = before + " is invalid: [" + strings.Join(texts, ", ") + "]"
	}
	return status
}
