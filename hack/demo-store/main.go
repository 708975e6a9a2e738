// Command demo-store stands in for rclone in the embedded demo, as far as config/samples/trial_store.yaml uses that:
//
//	demo-store serve s3 DIRECTORY --addr=HOST:PORT [--auth-key=ID,SECRET]
//
// It has the one bucket "backups", keeps it in memory, and asks for no key.
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

func main() {
	for _, arg := range os.Args[1:] {
		if address, found := strings.CutPrefix(arg, "--addr="); found {
			log.Fatal(serve(address))
		}
	}
	log.Fatal("usage: demo-store serve s3 DIRECTORY --addr=HOST:PORT")
}

func serve(address string) error {
	buckets := s3mem.New()
	if err := buckets.CreateBucket("backups"); err != nil {
		return err
	}
	server := http.Server{Addr: address, Handler: gofakes3.New(buckets).Server(), ReadHeaderTimeout: time.Minute}
	return server.ListenAndServe()
}
