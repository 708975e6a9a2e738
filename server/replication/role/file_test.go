package role

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var id = strings.Repeat("0123456789", 4)

func newID() string { return id }

func TestStateSurvives(t *testing.T) {
	dir := t.TempDir()
	f, state, err := OpenFile(dir, "demo-1", newID)
	if err != nil || state != (State{InstanceID: id}) {
		t.Fatalf("first start: %+v, %v", state, err)
	}
	if err := f.Save(State{InstanceID: id, Epoch: 41}); err != nil {
		t.Fatal(err)
	}
	// A crash in the middle of the next save leaves a half-written temporary file.
	if err := os.WriteFile(filepath.Join(dir, FileName+".tmp"), []byte(`{"inst`), 0o600); err != nil {
		t.Fatal(err)
	}
	_, state, err = OpenFile(dir, "demo-1", func() string { t.Error("an ID was drawn again"); return "" })
	if err != nil || state != (State{InstanceID: id, Epoch: 41}) {
		t.Errorf("second start: %+v, %v", state, err)
	}
}

func TestACopyOfADataDirectoryIsAnotherInstance(t *testing.T) {
	other := strings.Repeat("f", 40)
	for _, tt := range []struct{ name, content, id, copyOf string }{
		{"its own", `{"instanceID":"` + id + `","epoch":7,"name":"demo-2"}`, id, ""},
		{"another one's", `{"instanceID":"` + id + `","epoch":7,"name":"demo-1"}`, other, "demo-1"},
		{"that of a version without names", `{"instanceID":"` + id + `","epoch":7}`, id, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, FileName), []byte(tt.content), 0o600); err != nil {
				t.Fatal(err)
			}
			f, state, err := OpenFile(dir, "demo-2", func() string { return other })
			if err != nil || state != (State{InstanceID: tt.id, Epoch: 7}) || f.CopyOf != tt.copyOf {
				t.Errorf("first start: %+v, copy of %q, %v", state, f.CopyOf, err)
			}
			f, state, err = OpenFile(dir, "demo-2", func() string { t.Error("an ID was drawn again"); return "" })
			if err != nil || state != (State{InstanceID: tt.id, Epoch: 7}) || f.CopyOf != "" {
				t.Errorf("second start: %+v, copy of %q, %v", state, f.CopyOf, err)
			}
		})
	}
}

func TestTheStateFileOfANewerVersionIsUnderstood(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, FileName), []byte(`{"instanceID":"`+id+`","epoch":7,"of":"tomorrow"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, state, err := OpenFile(dir, "demo-1", newID); err != nil || state != (State{InstanceID: id, Epoch: 7}) {
		t.Errorf("%+v, %v", state, err)
	}
}

// TestAnEpochIsWrittenInPlace: an election waits for it.
func TestAnEpochIsWrittenInPlace(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, FileName)
	// As versions before this one have left it.
	if err := os.WriteFile(path, []byte(`{"instanceID":"`+id+`","epoch":7}`+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, _, err := OpenFile(dir, "demo-1", newID)
	if err != nil {
		t.Fatal(err)
	}
	var files []os.FileInfo
	for _, epoch := range []uint64{8, math.MaxUint64, 9} {
		if err := f.Save(State{InstanceID: id, Epoch: epoch}); err != nil {
			t.Fatal(err)
		}
		if _, state, err := OpenFile(dir, "demo-1", newID); err != nil || state.Epoch != epoch {
			t.Fatalf("%+v, %v, want epoch %d", state, err, epoch)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, info)
	}
	if !os.SameFile(files[0], files[2]) || files[0].Size() != files[2].Size() {
		t.Error("another file has taken the name")
	}
}

func TestADamagedStateFileStopsTheStart(t *testing.T) {
	tests := []struct{ name, content string }{
		{"an empty file", ""},
		{"half a file", `{"instanceID":"` + id + `","ep`},
		{"no object", `[1]`},
		{"an ID that is none", `{"instanceID":"xyz","epoch":1}`},
		{"an ID in capitals", `{"instanceID":"` + strings.Repeat("A", 40) + `","epoch":1}`},
		{"no ID", `{"epoch":1}`},
		{"a negative epoch", `{"instanceID":"` + id + `","epoch":-1}`},
		{"two objects", `{"instanceID":"` + id + `","epoch":1}{}`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, FileName)
			if err := os.WriteFile(path, []byte(tt.content), 0o600); err != nil {
				t.Fatal(err)
			}
			_, _, err := OpenFile(dir, "demo-1", newID)
			if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), path) {
				t.Errorf("error %v", err)
			}
			if left, _ := os.ReadFile(path); string(left) != tt.content {
				t.Errorf("the file was changed to %q", left)
			}
		})
	}
}

func TestSaveThatFailsLeavesTheOldState(t *testing.T) {
	dir := t.TempDir()
	f, _, err := OpenFile(dir, "demo-1", newID)
	if err != nil {
		t.Fatal(err)
	}
	// The directory is away: nobody can write there, not even root.
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	if err := f.Save(State{InstanceID: id, Epoch: 9}); err == nil {
		t.Error("saved into a directory that is not there")
	}
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	if _, state, err := OpenFile(dir, "demo-1", newID); err != nil || state.Epoch != 0 {
		t.Errorf("%+v, %v", state, err)
	}
}

func TestADirectoryThatIsNotThereStopsTheStart(t *testing.T) {
	if _, _, err := OpenFile(filepath.Join(t.TempDir(), "missing"), "demo-1", newID); err == nil {
		t.Error("started without a data directory")
	}
}
