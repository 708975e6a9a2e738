// Package sizing decides how much memory and disk the instances of a cluster get.
//
// With spec.autoscaling, the memory limit grows in steps ahead of the data, up to the ceiling
// (spec.autoscaling.maxMemoryLimit). A step has two stages, and status.size stores a limit for each:
//
//   - The target is the limit that the data calls for. Volumes are expanded for it, and pods are resized to it in place.
//   - The reached limit is what every instance really has. The servers' maxmemory follows it, and new pods start with it.
//
// Quotas, full nodes and storage that cannot expand may keep the reached limit below the target for any length of time.
// With or without autoscaling, the package also holds back a lower limit that the data does not fit.
//
// Other terms:
//
//   - A limit is the memory limit of one pod. maxmemory is the part of a limit that the data may use.
//   - The floor is spec.resources.limits.memory: the fixed limit, or with autoscaling the minimum.
//   - Size.RestoreBytes is a limit too: the one with which new pods start while a restore needs more than the reached limit.
//     Observation.RestoreBytes, in contrast, is a size of data. Size.TargetBytes is the target, and Size.ReachedBytes is the
//     reached limit. "Status" always means the cluster's status.
//   - An instance is in service while its server runs on its volume. Any other instance is missing.
//   - The AOF is the append-only file on an instance's volume, which a server replays when it starts.
//   - A hold keeps the present limit while the spec asks for a lower limit that some copy of the data does not fit.
//   - A claim is an instance's PersistentVolumeClaim. An annotation on the claim records a limit that can load the claim's
//     data. A cluster that is created again over old claims inherits these recorded limits.
//   - An outage is the deliberate stop of one instance, so that its volume can be expanded.
//   - Admission stands for the quotas, LimitRanges and webhooks with which the API server refuses or changes a pod.
//
// Decide is a pure function of the spec, the stored status.size and an observation. The package has no clock, no client
// and no state. Package growth translates pods and claims into the observation, and carries the decision out.
//
//	observation.go  the input of a decision
//	decide.go       the decision
//	grow.go         the target and the reached limit
//	obstacle.go     how far the cluster can grow, and what stops it there
//	new_pod.go      the limit of a new pod
//	shrink.go       a lower limit that the data does not fit
//	volumes.go      the sizes of claims, and the memory limit that is recorded on each claim
//	offline.go      stopping one instance at a time for storage that expands only offline
//
// The simulation in controllers/growth/sizingsim checks these invariants:
//
//  1. The target is stored before anything acts on it, and falls only when the spec changes.
//  2. The reached limit rises only to what every running instance has, in memory and on its volume. The one exception is
//     restored data, which is kept even on a volume that cannot expand.
//  3. Growth goes as far as Kubernetes allows, and no step waits for a missing instance. spec.paused stops it.
//  4. Growth leaves a missing instance its share of a quota. The instance gets a smaller pod or claim that holds the data
//     if, and only if, the API server refuses the usual size or only smaller volumes are there to be had.
//  5. Growth deletes a working pod only to finish the expansion of its volume, and only one at a time.
//  6. After a restore, no primary is elected before growth has finished or failed.
//  7. No pod gets less memory than its data is known to need, unless the API server has refused that much. That
//     includes a pod that restores the cluster's archive.
//  8. The shards of a set get equal shares of a quota.
//  9. The status settles: while nothing else changes, neither the size nor CanGrow does.
package sizing
