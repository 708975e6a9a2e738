package cloud

import (
	"net/url"
	"strings"
	"testing"
)

func TestADirectoryBucketIsRefusedBeforeAnyRequest(t *testing.T) {
	u := &url.URL{Scheme: "s3", Host: "backups--usw2-az1--x-s3", RawQuery: "endpoint=http://127.0.0.1:1"}
	if err := new(cloud).openS3(t.Context(), u, Options{}); err == nil || !strings.Contains(err.Error(), "is a directory bucket") {
		t.Errorf("got %v", err)
	}
}
