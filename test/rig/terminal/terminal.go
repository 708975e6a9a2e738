// Package terminal runs a program on a pseudo-terminal, and reads its screen as a person would see it.
package terminal

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"

	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/vt"
	"github.com/creack/pty"
)

// Terminal has one program.
type Terminal struct {
	cmd    *exec.Cmd
	device *os.File
	ended  chan struct{} // closed when the program has exited, and all of its output is on the screen
	exit   error         // written before that

	mu     sync.Mutex // guards what follows
	screen *vt.Emulator
	title  string
}

// Start starts the program, on a terminal with 256 colors.
func Start(cmd *exec.Cmd, width, height int) (*Terminal, error) {
	cmd.Env = append(cmd.Environ(), "TERM=xterm-256color")
	device, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: uint16(width), Rows: uint16(height)})
	if err != nil {
		return nil, fmt.Errorf("start %s on a terminal: %w", cmd.Path, err)
	}
	t := &Terminal{cmd: cmd, device: device, ended: make(chan struct{}), screen: vt.NewEmulator(width, height)}
	t.screen.SetCallbacks(vt.Callbacks{Title: func(title string) { t.title = title }})
	go func() { // the terminal's answers to the program's queries, until Close
		_, _ = io.Copy(device, t.screen)
		_, _ = io.Copy(io.Discard, t.screen)
	}()
	go func() {
		defer close(t.ended)
		_, _ = io.Copy(t, device) // ends with an error when the program does
		t.exit = cmd.Wait()
	}()
	return t, nil
}

// Write takes the program's output.
func (t *Terminal) Write(output []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.screen.Write(output)
}

// Type sends keys, as the bytes that a terminal would.
func (t *Terminal) Type(keys string) error {
	_, err := t.device.WriteString(keys)
	return err
}

// Text is what the screen shows.
func (t *Terminal) Text() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.screen.String()
}

// Cells is the same with styles, by rows.
func (t *Terminal) Cells() (rows [][]uv.Cell) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for y := range t.screen.Height() {
		row := make([]uv.Cell, t.screen.Width())
		for x := range row {
			row[x] = *t.screen.CellAt(x, y)
		}
		rows = append(rows, row)
	}
	return rows
}

// Untouched reports whether the terminal is as a shell would want it back: on its main screen, with a cursor, and with its title.
func (t *Terminal) Untouched() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.screen.IsAltScreen() && !t.screen.CursorHidden() && t.title == ""
}

// Ended is closed when the program has exited.
func (t *Terminal) Ended() <-chan struct{} { return t.ended }

// Close kills the program if it still runs, and returns how it has exited.
func (t *Terminal) Close() error {
	_ = t.cmd.Process.Kill() // it may have exited
	<-t.ended
	_ = t.device.Close()
	if answers, ok := t.screen.InputPipe().(io.Closer); ok { // the emulator's own Close would race with the goroutine that reads
		_ = answers.Close()
	}
	return t.exit
}
