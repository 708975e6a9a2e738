//go:build s3only

package cloud

import (
	"context"
	"errors"
	"net/url"
)

// The build tag s3only leaves out the SDKs of Google and Azure, which are a fifth of all the code that the demo would compile.
// Released programs are built without the tag.

var errS3Only = errors.New("this program was built for the demo, with the tag s3only: use s3:// or file://, or the programs of make build")

func (*cloud) openGoogle(context.Context, *url.URL, Options) error { return errS3Only }

func (*cloud) openAzure(context.Context, *url.URL, Options) error { return errS3Only }

func isOfflineInAzure(error) bool { return false }
