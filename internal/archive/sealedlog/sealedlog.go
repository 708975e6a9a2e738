// Package sealedlog carries a pod's output through its log so that only the pod's creator can read it. The role view and log
// collectors read every log, and the names of keys are often session tokens.
//
// The creator gives the pod a public key, and keeps the private one in memory. Each piece of output becomes one line, which
// is encrypted by itself (HPKE, RFC 9180). Unlike a forwarded port, this needs no further permission, and nobody has to be
// connected while the pod works.
package sealedlog

import (
	"bufio"
	"bytes"
	"crypto/ecdh"
	"crypto/hpke"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
)

// EnvKey is the environment variable with the public key. A program of an earlier version ignores it.
const EnvKey = "LOCKSTEP_OUTPUT_KEY"

const mark = "sealed:"

// pieceBytes keeps a line below the 4 KiB that a pipe takes in one piece.
const pieceBytes = 2048

var encoding = base64.StdEncoding

func kem() hpke.KEM { return hpke.DHKEM(ecdh.X25519()) }

// Key opens the output of one pod.
type Key struct{ private hpke.PrivateKey }

// NewKey makes a random one.
func NewKey() (Key, error) {
	private, err := kem().GenerateKey()
	return Key{private}, err
}

// Public is the value of EnvKey.
func (k Key) Public() string { return encoding.EncodeToString(k.private.PublicKey().Bytes()) }

// Open copies a log to its end, and decrypts what is sealed. Other lines, such as those of a crash, are copied as they are.
func (k Key) Open(to io.Writer, log io.Reader) error {
	for lines := bufio.NewReader(log); ; {
		line, readErr := lines.ReadBytes('\n')
		if readErr != nil && !errors.Is(readErr, io.EOF) {
			return readErr
		}
		text, err := k.openLine(line)
		if err != nil {
			return fmt.Errorf("decrypt the output: %w", err)
		}
		if _, err := to.Write(text); err != nil || readErr != nil {
			return err
		}
	}
}

func (k Key) openLine(line []byte) ([]byte, error) {
	encoded, isSealed := bytes.CutPrefix(line, []byte(mark))
	if !isSealed {
		return line, nil
	}
	sealed, err := encoding.AppendDecode(nil, encoded) // it skips the end of the line
	if err != nil {
		return nil, err
	}
	return hpke.Open(k.private, hpke.HKDFSHA256(), hpke.AES128GCM(), nil, sealed)
}

type writer struct {
	log    io.Writer
	public hpke.PublicKey
}

// Seal returns a writer that encrypts for the owner of a public key. It is as safe for concurrent use as log.
func Seal(log io.Writer, public string) (io.Writer, error) {
	raw, err := encoding.DecodeString(public)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", EnvKey, err)
	}
	key, err := kem().NewPublicKey(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", EnvKey, err)
	}
	return writer{log, key}, nil
}

func (w writer) Write(text []byte) (written int, _ error) {
	for piece := range slices.Chunk(text, pieceBytes) {
		sealed, err := hpke.Seal(w.public, hpke.HKDFSHA256(), hpke.AES128GCM(), nil, piece)
		if err != nil {
			return written, err
		}
		if _, err := io.WriteString(w.log, mark+encoding.EncodeToString(sealed)+"\n"); err != nil {
			return written, err
		}
		written += len(piece)
	}
	return written, nil
}
