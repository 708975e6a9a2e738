// Package disks runs standalone servers on real file systems, whose devices hang, fail, crawl and lose their power. The
// same for clusters is in test/control. The tests need root and the build tag disks: see make test-disks.
package disks
