package config

import (
	"fmt"
	"os"
	"path/filepath"
)

// impliesAppendOnly is the value of appendonly where no line gives one. A standalone server keeps what it acknowledges,
// unless save "" has said that it is to keep nothing. In a cluster the operator writes the line.
func (c *Config) impliesAppendOnly() bool { return !c.Managed && len(c.Save) > 0 }

// imply gives their values to the directives whose defaults depend on others.
func (l *loader) imply() error {
	c := l.config
	if !l.given["appendonly"] && c.impliesAppendOnly() {
		c.AppendOnly, c.AppendOnlyImplied = true, true
	}
	namesItsAOF := l.given["appenddirname"] || l.given["appendfilename"]
	if c.Managed || namesItsAOF || c.DBFilename == Default().DBFilename {
		return nil
	}
	// Servers that share a directory, and differ only in dbfilename, must not load each other's AOF.
	own := c.AppendDirName + "-" + c.DBFilename
	switch {
	case c.dirHas(own):
		c.AppendDirName = own
	case !c.AppendOnlyImplied:
	case c.dirHas(c.AppendDirName):
		return fmt.Errorf("%s may have this server's data, or that of one with another dbfilename: set appendonly yes to load it, "+
			"or appenddirname %s to begin with %s", filepath.Join(c.Dir, c.AppendDirName), own, c.DBFilename)
	default:
		c.AppendDirName = own
	}
	return nil
}

func (c *Config) dirHas(name string) bool {
	_, err := os.Lstat(filepath.Join(c.Dir, name))
	return err == nil
}

// SharedMemoryAuto has writes wait in the machine's shared memory only while another instance gets them too.
const SharedMemoryAuto = "auto"

// SharedMemoryDir is where the AOF has its buffer, and looks for that of a killed process; empty: nowhere.
func (c *Config) SharedMemoryDir() string {
	if c.SharedMemory == SharedMemoryAuto {
		return "/dev/shm"
	}
	return c.SharedMemory
}
