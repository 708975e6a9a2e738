package control

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"
	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// capture has the packets to and from port 6379 in the network namespace of these tests.
type capture struct {
	t      *testing.T
	socket int

	mu      sync.Mutex
	packets [][]byte
}

func startCapture(t *testing.T) *capture {
	t.Helper()
	enterStage(t)
	if !kubelet.Isolated() {
		t.Skip("needs a network namespace of its own")
	}
	ipv4 := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, int(ipv4))
	if err != nil {
		t.Fatalf("open a packet socket: %v", err)
	}
	const largestPacket, room = 1 << 17, 32 << 20
	onlyClientPort := []unix.SockFilter{
		{Code: unix.BPF_LDX | unix.BPF_B | unix.BPF_MSH},      // the length of the IP header
		{Code: unix.BPF_LD | unix.BPF_H | unix.BPF_IND, K: 0}, // the source port
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: desired.ClientPort, Jt: 2},
		{Code: unix.BPF_LD | unix.BPF_H | unix.BPF_IND, K: 2}, // the destination port
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: desired.ClientPort, Jf: 1},
		{Code: unix.BPF_RET, K: largestPacket},
		{Code: unix.BPF_RET, K: 0},
	}
	filter := unix.SockFprog{Len: uint16(len(onlyClientPort)), Filter: &onlyClientPort[0]}
	err = errors.Join(unix.SetsockoptSockFprog(socket, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &filter),
		unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_RCVBUF, room))
	_ = unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, room) // only root gets more than the system's limit

	c, file := &capture{t: t, socket: socket}, os.NewFile(uintptr(socket), "packets")
	var reading sync.WaitGroup
	reading.Go(func() {
		for packet := make([]byte, largestPacket); ; {
			n, err := file.Read(packet)
			if err != nil {
				return
			}
			c.mu.Lock()
			c.packets = append(c.packets, bytes.Clone(packet[:n]))
			c.mu.Unlock()
		}
	})
	t.Cleanup(func() {
		_ = file.Close()
		reading.Wait()
	})
	if err != nil {
		t.Fatalf("set the packet socket up: %v", err)
	}
	return c
}

// find returns a text with the bytes before it, for each packet in which it can be read.
func (c *capture) find(text string) (found []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, packet := range c.packets {
		if at := bytes.Index(packet, []byte(text)); at >= 0 {
			found = append(found, string(packet[max(0, at-60):at+len(text)]))
		}
	}
	return found
}

func (c *capture) mustBeComplete() {
	c.t.Helper()
	if stats, err := unix.GetsockoptTpacketStats(c.socket, unix.SOL_PACKET, unix.PACKET_STATISTICS); err != nil || stats.Drops > 0 {
		c.t.Errorf("the capture has missed packets: %+v, %v", stats, err)
	}
}

// No field of this spec is about TLS. The test is not parallel, because it would capture the packets of the others.
func TestAValueCannotBeReadOnItsWayToAReplicaAShardOrTheArchiver(t *testing.T) {
	network := startCapture(t)
	spec := backedUpShards(t, 1)
	spec.Template.Instances = 2
	s := newSet(t, spec)
	s.balanced()
	s.backUp("empty") // so the value reaches the archiver in the stream

	encrypted := redis.NewClusterClient(s.optionsOf(desired.KeyTLSURI))
	defer encrypted.Close()
	value := rand.Text()
	s.home.succeeds(encrypted.Set(t.Context(), highKey, value, 0).Err())
	s.scale(2)
	s.balanced()
	s.backUp("moved")
	for _, instance := range []string{"big-1-1", "big-1-2"} {
		rig.Until(t, instance+" has the key", func() error {
			if keys, err := say(s.home.kubelet.clientAddress(instance), string(s.secret("-app", "password")), "DBSIZE"); keys != ":1" {
				return errors.Join(fmt.Errorf("DBSIZE is %s", keys), err)
			}
			return nil
		})
	}

	// A client may still do without TLS. That proves the capture, which then has all earlier packets too.
	readable := rand.Text()
	s.put(readable, lowKey)
	rig.Until(t, "the write of a client without TLS is captured", func() error {
		if len(network.find(readable)) == 0 {
			return errors.New("no packet has it")
		}
		return nil
	})
	network.mustBeComplete()
	for what, secret := range map[string]string{
		"the value":                    value,
		"the password between shards":  string(s.secret("-credentials", desired.KeyShardPassword)),
		"the password of the replicas": string(s.secret("-0-credentials", desired.KeyReplication)),
	} {
		if found := network.find(secret); len(found) > 0 {
			t.Errorf("%s can be read in %d packets: %q", what, len(found), found[:min(len(found), 10)])
		}
	}

	// Each kind of client looks for its port in another field.
	shards, err := s.client().ClusterShards(t.Context()).Result()
	s.home.succeeds(err)
	if node := shards[0].Nodes[0]; node.Port != desired.ClientPort || node.TLSPort != desired.ClientPort {
		t.Errorf("CLUSTER SHARDS has the ports %d and, for TLS, %d", node.Port, node.TLSPort)
	}
}
