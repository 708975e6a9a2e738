package shardset

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Claims outlive their clusters, and names come back. So a set never takes a name for proof that data is its own.
// Attribute judges by what the API server has. What only a running server can tell is judged in foreign.go.

const (
	// adoptBy and setLabel are where the operator reads FoundCluster.AdoptBy and Set.
	adoptBy, setLabel = "lockstep.dev/adopt-by", "lockstep.dev/shard-set"
	// mostNamed objects fit a message. That is more than one cluster has, so only the shards of a set exceed it.
	mostNamed = 12
)

// Intent is what a set's manifest says about where its data comes from.
type Intent struct {
	Namespace, Name string
	Adopt           string
	Restore         Restore
	// Restored is Ownership.Restored as it was stored with the first decision.
	Restored []string
}

// Restore says what a set is to take from archives when it begins.
type Restore int

// The values of a Restore.
const (
	RestoreNothing Restore = iota
	RestoreLatest          // the latest state, unless an earlier set of this name has left its shards
	RestoreTarget          // exactly what the manifest names
)

// Inventory is one observation of a namespace.
type Inventory struct {
	Clusters []FoundCluster
	Claims   []FoundClaim // that may hold data, and are not being deleted
}

// FoundCluster is a LockstepCluster, whoever it belongs to.
type FoundCluster struct {
	Name    string
	Owner   Owner
	Set     string // by its label
	AdoptBy string // the set that may adopt it
	// Sharded: its primaries serve only the slots that a set assigns. Pinned: a set has stored a floor in its status.
	Sharded, Pinned bool
}

// Owner is the controller of an object.
type Owner int

// The values of an Owner.
const (
	OwnedByNobody Owner = iota
	OwnedByThisSet
	OwnedByOther // also by an earlier set of this name
)

// FoundClaim is a volume claim that some cluster has used.
type FoundClaim struct {
	Name    string
	Cluster string
	Set     string // of which that cluster was a shard
}

// Obstacle is why a set cannot go on, and what to do about it.
type Obstacle struct {
	Why     Why
	Message string
}

// Ownership says which data is a set's.
type Ownership struct {
	// Members are the clusters that are the set's shards, and the one that it is to adopt.
	Members []string
	// Disowned are clusters that an earlier set of this name had begun to adopt. They have to lose its label.
	Disowned []string
	// Adopt and Restored are those of the Spec. At most one of them is set.
	Adopt    string
	Restored []string
	// NeedsPlan: the set begins with archives, and has to find them first.
	NeedsPlan bool
	// Occupied has the names under which no shard may be created, because somebody else's data is there.
	Occupied map[string]Obstacle
	// Obstacle, unless nil, keeps the set from doing anything at all.
	Obstacle *Obstacle
}

// Attribute says which clusters, claims and archives belong to a set. It is a pure function. While state has no shards, the
// inventory must not come from a cache: the set's origin is decided by it, and stored for good.
func Attribute(intent Intent, state State, inventory Inventory) Ownership {
	a := attribution{Intent: intent, Inventory: inventory, state: state}
	own := Ownership{Restored: intent.Restored, Occupied: map[string]Obstacle{}}
	if len(state.Shards) == 0 {
		own.Restored = a.leftShards()
		own.Obstacle = a.obstacleToBegin(own.Restored)
		own.NeedsPlan = intent.Restore != RestoreNothing && len(own.Restored) == 0
	}
	if len(own.Restored) == 0 {
		own.Adopt = cmp.Or(intent.Adopt, a.unfinishedAdoption())
	}
	for _, claim := range inventory.Claims {
		if claim.Set != intent.Name && state.entry(claim.Cluster).Position == 0 && own.Occupied[claim.Cluster].Why == "" {
			own.Occupied[claim.Cluster] = a.occupiedByClaims(claim.Cluster)
		}
	}
	for _, c := range inventory.Clusters {
		candidate := c.Name == own.Adopt && !state.hasServed()
		switch {
		case a.isShard(c), candidate && a.mayAdopt(c):
			own.Members = append(own.Members, c.Name)
			delete(own.Occupied, c.Name)
		case candidate:
			own.Obstacle = cmp.Or(own.Obstacle, a.refusedAdoption(c))
		case c.Set == intent.Name && c.Owner == OwnedByNobody:
			own.Disowned = append(own.Disowned, c.Name)
			fallthrough
		default:
			own.Occupied[c.Name] = a.occupiedByCluster(c)
		}
	}
	return own
}

type attribution struct {
	Intent
	Inventory
	state State
}

// isShard goes by the floor where a tool may have taken the owner or the label away, because only a set writes one.
func (a attribution) isShard(c FoundCluster) bool {
	switch listed := a.state.entry(c.Name); {
	case c.Owner != OwnedByNobody:
		return c.Owner == OwnedByThisSet
	case c.Set != "":
		return c.Set == a.Name && (c.Sharded || listed.Position != 0)
	default:
		return c.Pinned && listed.Name != ""
	}
}

// mayAdopt asks for the cluster's consent. Otherwise the right to create a set would be the right to take any cluster over.
func (a attribution) mayAdopt(c FoundCluster) bool {
	consents := c.AdoptBy == a.Name || c.Set == a.Name || a.state.entry(c.Name).Assigning != 0
	return c.Owner == OwnedByNobody && cmp.Or(c.Set, a.Name) == a.Name && consents
}

// unfinishedAdoption names the cluster that has been told to take all slots, even if spec.adopt was removed since.
func (a attribution) unfinishedAdoption() string {
	for _, c := range a.Clusters {
		if !c.Sharded && a.state.entry(c.Name).Assigning != 0 {
			return c.Name
		}
	}
	return ""
}

// leftShards returns the shards that an earlier set of this name has left, as clusters or as claims.
func (a attribution) leftShards() (names []string) {
	for _, c := range a.Clusters {
		if c.Set == a.Name && c.Sharded {
			names = append(names, c.Name)
		}
	}
	for _, claim := range a.Claims {
		if claim.Set == a.Name {
			names = append(names, claim.Cluster)
		}
	}
	slices.SortFunc(names, byOrdinal)
	names = slices.Compact(names)
	if len(names) == 1 && a.isPlainCluster(names[0]) && names[0] == a.Adopt {
		return nil // the data is that of the cluster to adopt, whichever way it is looked at
	}
	return names
}

// byOrdinal sorts big-9 before big-10.
func byOrdinal(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

func (a attribution) isPlainCluster(name string) bool {
	return slices.ContainsFunc(a.Clusters, func(c FoundCluster) bool { return c.Name == name && !c.Sharded })
}

// obstacleToBegin refuses to choose between the data that an earlier set has left and the data that the manifest names.
func (a attribution) obstacleToBegin(left []string) *Obstacle {
	for _, c := range a.Clusters {
		if c.Set == a.Name && c.Sharded && c.Owner == OwnedByOther {
			return obstacle(WhyWaiting, "shard %s of an earlier set of this name has not been deleted yet", c.Name)
		}
	}
	switch adopts := a.isPlainCluster(a.Adopt); {
	case len(left) == 0:
		return nil
	case adopts && slices.Contains(left, a.Adopt):
		return obstacle(WhyCannotAdopt, "cluster %s runs on the volumes of one shard of an earlier set of this name, whose shards were %s. "+
			"The set continues with all of those shards once that cluster is gone; its volume claims stay: kubectl delete lsc -n %s %[1]s", a.Adopt, enumerate(left), a.Namespace)
	case adopts:
		return obstacle(WhyCannotAdopt, "%s is not adopted, because an earlier set of this name has left data in the shards %s. "+
			"To keep that data, give this set another name. To discard it: %s", a.Adopt, enumerate(left), a.commandToDiscard(left...))
	case a.Restore == RestoreTarget:
		return obstacle(WhyHoldsData, "a restore never overwrites data, and an earlier set of this name has left data in the shards %s. "+
			"To continue with that data, remove spec.template.bootstrap. To keep it, give this set another name. To discard it: %s",
			enumerate(left), a.commandToDiscard(left...))
	}
	return nil
}

func (a attribution) refusedAdoption(c FoundCluster) *Obstacle {
	if c.Owner != OwnedByNobody || c.Set != "" {
		return obstacle(WhyCannotAdopt, "cluster %s belongs to another set or controller: create the set again with another spec.adopt", c.Name)
	}
	return obstacle(WhyCannotAdopt, "cluster %s has not been released for adoption. "+
		"Adoption makes it a shard of this set for good. To release it: kubectl annotate lsc -n %s %[1]s --overwrite %[3]s=%s",
		c.Name, a.Namespace, adoptBy, a.Name)
}

func (a attribution) occupiedByCluster(c FoundCluster) Obstacle {
	if slices.ContainsFunc(a.Claims, func(claim FoundClaim) bool { return claim.Cluster == c.Name && claim.Set == a.Name }) {
		return *obstacle(WhyNameTaken, "cluster %s does not belong to this set, but runs on the volumes of the set's shard of that name. "+
			"The set continues with those volumes once that cluster is gone; its volume claims stay: kubectl delete lsc -n %s %[1]s", c.Name, a.Namespace)
	}
	return *obstacle(WhyNameTaken, "the next shard would be %s, and a cluster of that name exists that does not belong to this set. "+
		"Give the set another name, or remove that cluster. To bring its keys into a set, use spec.adopt or lockstep-copy", c.Name)
}

func (a attribution) occupiedByClaims(cluster string) Obstacle {
	return *obstacle(WhyHoldsData, "shard %s is not created, because an earlier cluster of that name has left volume claims that may hold data. "+
		"To keep that data, scale back or give the set another name. To discard it: %s", cluster, a.commandToDiscard(cluster))
}

// commandToDiscard deletes the clusters of these names that exist, and their claims.
func (a attribution) commandToDiscard(clusters ...string) string {
	var objects []string
	for _, c := range a.Clusters {
		if slices.Contains(clusters, c.Name) {
			objects = append(objects, "lsc/"+c.Name)
		}
	}
	for _, claim := range a.Claims {
		if slices.Contains(clusters, claim.Cluster) {
			objects = append(objects, "pvc/"+claim.Name)
		}
	}
	if len(objects) > mostNamed {
		return fmt.Sprintf("kubectl delete -n %s lsc,pvc -l %s=%s", a.Namespace, setLabel, a.Name)
	}
	slices.Sort(objects)
	return fmt.Sprintf("kubectl delete -n %s %s", a.Namespace, strings.Join(objects, " "))
}

func obstacle(why Why, format string, args ...any) *Obstacle {
	return &Obstacle{why, fmt.Sprintf(format, args...)}
}

func enumerate(names []string) string {
	if len(names) > mostNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:mostNamed], ", "), len(names)-mostNamed)
	}
	return strings.Join(names, ", ")
}
