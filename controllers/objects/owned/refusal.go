package owned

import (
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Refused reports whether trying again will not help until somebody changes
// something.
func Refused(err error) bool {
	return (apierrors.IsForbidden(err) && !awaitsCRD(err)) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

// awaitsCRD reports whether admission refuses an owner reference because it has not learnt of a new CRD yet, which takes
// up to 30 s. Another attempt will succeed. Only the text tells.
func awaitsCRD(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "cannot find RESTMapping")
}

// LacksAccount reports whether admission refuses a pod because the named service account does not exist. Only the text tells.
func LacksAccount(err error, account string) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), `serviceaccount "`+account+`" not found`)
}

// ExceedsQuota has to read the text, because nothing else tells a quota's refusal from a policy's.
func ExceedsQuota(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// RefusalInWords sorts the mistakes in an invalid object. The API server lists those in a map in
// any order, and each new text would cause a write of the status, and that the next attempt.
func RefusalInWords(err error) string {
	refusal, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsInvalid(err) || refusal.ErrStatus.Details == nil {
		return err.Error()
	}
	var mistakes []string
	for _, cause := range refusal.ErrStatus.Details.Causes {
		if cause.Field != "" {
			mistakes = append(mistakes, cause.Field+": "+cause.Message)
		}
	}
	if len(mistakes) == 0 {
		return err.Error()
	}
	slices.Sort(mistakes)
	return strings.Join(mistakes, "; ")
}

// requestError is the failure of a request to write an object.
type requestError struct {
	request string // such as "apply Service demo-rw"
	err     error
}

func (e *requestError) Error() string { return e.request + ": " + RefusalInWords(e.err) }
func (e *requestError) Unwrap() error { return e.err }
