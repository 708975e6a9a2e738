package console

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
)

var offsetField = regexp.MustCompile(`(?m)^master_repl_offset:(\d+)`)

// Offset is how many bytes of the replication stream the server's data includes.
func (c *Console) Offset() (int64, error) {
	info, err := c.Ask("INFO", "replication")
	if err != nil {
		return 0, fmt.Errorf("INFO: %w", err)
	}
	found := offsetField.FindStringSubmatch(info.Text())
	if found == nil {
		return 0, errors.New("INFO has no replication offset")
	}
	return strconv.ParseInt(found[1], 10, 64)
}
