package console

import (
	"fmt"
	"strconv"
)

// longestKey is how much of a key's name is shown, in bytes. A name can have hundreds of megabytes.
const longestKey = 200

// FoundKeys returns the keys whose names the server has noted in a consistency check, as text for a terminal. There
// are none if it has begun another check since, or has loaded other data.
func (c *Console) FoundKeys(check string) (keys []string, _ error) {
	if err := c.send("REPLCHECK", "STATUS"); err != nil {
		return nil, err
	}
	r, err := readReply(c.replies, 0)
	if err != nil {
		return nil, fmt.Errorf("read the reply to REPLCHECK: %w", err)
	}
	if r.failed() {
		return nil, Refusal(r.text)
	}
	fields := map[string]reply{}
	for i := 0; i+1 < len(r.items); i += 2 {
		fields[r.items[i].text] = r.items[i+1]
	}
	if fields["id"].text != check {
		return nil, nil
	}
	for _, pair := range fields["found"].items {
		if len(pair.items) != 2 {
			return nil, errProtocol
		}
		db, err := strconv.Atoi(pair.items[0].text)
		if err != nil {
			return nil, errProtocol
		}
		name, cut := pair.items[1].text, ""
		if len(name) > longestKey {
			name, cut = name[:longestKey], "..."
		}
		keys = append(keys, fmt.Sprintf("db %d: %q%s", db, name, cut))
	}
	return keys, nil
}
