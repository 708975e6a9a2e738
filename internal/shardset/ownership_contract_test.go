package shardset

import (
	"slices"
	"testing"
)

// everyCluster returns all that can be found under a name.
func everyCluster(name string) (all []FoundCluster) {
	for _, owner := range []Owner{OwnedByNobody, OwnedByThisSet, OwnedByOther} {
		for _, set := range []string{"", "s", "other"} {
			for _, adoptBy := range []string{"", "s", "other"} {
				for flags := range 4 {
					all = append(all, FoundCluster{name, owner, set, adoptBy, flags&1 != 0, flags&2 != 0})
				}
			}
		}
	}
	return all
}

// A set moves and deletes the keys of its members. So a name alone never makes a member (S8): some mark that only this set, or
// the cluster's owner, can have left has to be there too.
func TestContractOfMembership(t *testing.T) {
	sibling := Shard{Name: "s-1", Position: 10}
	for stage, state := range map[string]State{
		"the set is new":              {},
		"the name is not listed":      {Shards: []Shard{sibling}},
		"the shard is yet to be made": {Shards: []Shard{{Name: "s-0"}, sibling}},
		"the shard has served":        {Shards: []Shard{{Name: "s-0", Position: 10}, sibling}},
	} {
		for _, adopt := range []string{"", "s-0"} {
			for _, c := range everyCluster("s-0") {
				own := Attribute(Intent{Name: "s", Adopt: adopt}, state, Inventory{Clusters: []FoundCluster{c}})
				listed, free := state.entry(c.Name), c.Owner == OwnedByNobody
				labelled := free && c.Set == "s" && (c.Sharded || listed.Position != 0)
				pinned := free && c.Set == "" && c.Pinned && listed.Name != ""
				consents := c.Set == "s" || (c.Set == "" && c.AdoptBy == "s")
				adopted := free && consents && own.Adopt == c.Name && len(state.Shards) == 0
				want := c.Owner == OwnedByThisSet || labelled || pinned || adopted
				if member := slices.Contains(own.Members, c.Name); member != want {
					t.Errorf("%s, spec.adopt is %q: %+v is a member: %t", stage, adopt, c, member)
				}
				if _, occupied := own.Occupied[c.Name]; !want && !occupied && own.Obstacle == nil {
					t.Errorf("%s, spec.adopt is %q: the set may make a shard under the name of %+v", stage, adopt, c)
				}
			}
		}
	}
}
