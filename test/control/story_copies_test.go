package control

import (
	"log/slog"
	"maps"
	"path/filepath"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/server"
	keyspace "github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// A copy that cannot be read has no keys. If its server was writing it just then, the next look finds them.

// valuesIn loads an AOF with the server's own code. It returns hidden keys too.
func valuesIn(log *aof.Stored) map[string]string {
	values := map[string]string{}
	_ = server.VisitLog(log, func(data *keyspace.Keyspace) error {
		data.DB(0).Each(func(e keyspace.Entry) bool {
			values[string(e.Key())] = string(e.StringBytes(nil))
			return true
		})
		return nil
	})
	return values
}

func keysOf(values map[string]string) map[string]bool {
	keys := map[string]bool{}
	for key := range values {
		keys[key] = true
	}
	return keys
}

func (w *world) dirOf(claim *corev1.PersistentVolumeClaim) string {
	return filepath.Join(w.kubelet.Dir, "claims", claim.Name+"_"+string(claim.UID))
}

// valuesOn is the data that an instance would load from a volume.
func (w *world) valuesOn(claim *corev1.PersistentVolumeClaim) map[string]string {
	log, _ := aof.Where{FS: aof.Disk{}, Dir: filepath.Join(w.dirOf(claim), "appendonlydir"), Name: "appendonly.aof"}.Find()
	if log == nil {
		return nil
	}
	return valuesIn(log)
}

func (w *world) keysOn(claim *corev1.PersistentVolumeClaim) map[string]bool {
	return keysOf(w.valuesOn(claim))
}

func (w *world) volumeHasWrong(instance, key string) bool {
	return slices.ContainsFunc(w.claims(), func(claim corev1.PersistentVolumeClaim) bool {
		return claim.Name == desired.ClaimName(instance) && w.valuesOn(&claim)[key] == wrongValue
	})
}

// someVolumeHasRight does not count data that was set aside: that is for the mistakes that these stories are to find.
func (w *world) someVolumeHasRight(key string) bool {
	return slices.ContainsFunc(w.claims(), func(claim corev1.PersistentVolumeClaim) bool { return w.valuesOn(&claim)[key] == key })
}

func (w *world) keysOnVolumes() map[string]bool {
	keys := map[string]bool{}
	for _, claim := range w.claims() {
		maps.Copy(keys, w.keysOn(&claim))
	}
	return keys
}

// keysInArchives restores the latest state of each.
func (w *world) keysInArchives() map[string]bool {
	keys := map[string]bool{}
	archives, _ := filepath.Glob(filepath.Join(w.bucket(), "*", "*")) // the pattern is valid
	for _, archive := range archives {
		folder, err := directory.Open(filepath.Dir(archive), false)
		w.succeeds(err)
		parts, _ := restore.Location{Bucket: folder, Archive: filepath.Base(archive), Log: slog.New(slog.DiscardHandler)}.Parts(w.t.Context(), restore.Target{})
		for _, part := range parts {
			if log, _, err := part.Fetch(w.t.Context(), w.t.TempDir()); err == nil {
				maps.Copy(keys, keysOf(valuesIn(log)))
			}
		}
	}
	return keys
}

// archivedNames returns the stores whose backups a person would try to restore.
func (w *world) archivedNames() (names []string) {
	for _, a := range w.keys {
		if w.backup {
			names = append(names, a.name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
