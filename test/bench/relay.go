package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
)

// relay carries connections from one port to another, until cut closes them and the port.
func relay(from, to int) (cut func(), err error) {
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", from))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	carry := func(dst, src net.Conn) {
		context.AfterFunc(ctx, func() { _ = src.Close() })
		_, _ = io.Copy(dst, src) // ends with either connection
		_ = dst.Close()
	}
	all.Go(func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", to))
			if err != nil {
				_ = near.Close()
				continue
			}
			all.Go(func() { carry(near, far) })
			all.Go(func() { carry(far, near) })
		}
	})
	return func() {
		_ = listener.Close()
		cancel()
		all.Wait()
	}, nil
}
