package instance

import (
	"context"
	"errors"
)

// PathDeletion takes a DeletionRequest by POST, and returns a Status.
const PathDeletion = "/v1/deletion"

// DeletionRequest: the SIGTERM that this process has got comes from the deletion of its pod, which leaves it the pod's whole grace
// period. Until then a server assumes that its node shuts down: see Status.Hurries. The request needs no epoch, and changes nothing
// in another process, or in one that is not stopping.
type DeletionRequest struct {
	BootID string `json:"bootID"`
}

// Validate returns which field is out of range; nil when none is.
func (r DeletionRequest) Validate() error {
	if r.BootID == "" {
		return errors.New("bootID: want that of the process which is stopping")
	}
	return nil
}

// Deletion sends a DeletionRequest.
func (c *Client) Deletion(ctx context.Context, r DeletionRequest) (*Status, error) {
	return c.post(ctx, PathDeletion, r)
}
