// Command demo-client is as much of redis-cli as the demo uses, so that nothing has to be installed:
//
//	demo-client -h HOST [COMMAND [ARGUMENT...]]
//
// Without a command it reads one from each line of its input. The password is in REDISCLI_AUTH.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
)

const longestLine = 1 << 20

func main() {
	host := flag.String("h", "", "the server's host")
	flag.Parse()
	logging.Disable()
	if err := run(*host, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(host string, command []string) error {
	if host == "" {
		return errors.New("usage: demo-client -h HOST [COMMAND [ARGUMENT...]]")
	}
	// Without retries, so that the demo sees each failed write.
	client := redis.NewClient(&redis.Options{
		Addr: net.JoinHostPort(host, "6379"), Password: os.Getenv("REDISCLI_AUTH"),
		Protocol: 2, DisableIdentity: true, MaxRetries: -1, DialerRetries: 1, ReadTimeout: time.Minute,
	})
	defer client.Close()
	if len(command) > 0 {
		return send(client, command)
	}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, longestLine)
	for lines.Scan() {
		if err := send(client, strings.Fields(lines.Text())); err != nil {
			return err
		}
	}
	return lines.Err()
}

// send prints the reply. An error reply is one like any other.
func send(client *redis.Client, words []string) error {
	if len(words) == 0 {
		return nil
	}
	args := make([]any, len(words))
	for i, word := range words {
		args[i] = word
	}
	reply, err := client.Do(context.Background(), args...).Result()
	if errors.Is(err, redis.Nil) {
		reply = "(nil)"
	} else if refusal, ok := errors.AsType[redis.Error](err); ok {
		reply = refusal
	} else if err != nil {
		return err
	}
	fmt.Println(reply)
	return nil
}
