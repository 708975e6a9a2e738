package top

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Shard is a row of a set's overview.
type Shard struct {
	Name      string `json:"name"`
	Phase     string `json:"phase"`
	Health    Health `json:"health"`
	Primary   string `json:"primary,omitempty"`
	Ready     int32  `json:"ready"`
	Instances int32  `json:"instances"`
	Keys      *int64 `json:"keys,omitempty"`
	Usage
	Slots int    `json:"slots"`
	Move  string `json:"move,omitempty"`
}

func (m *Model) describeSet(o *observations) {
	set := o.set
	m.IsSet, m.Namespace, m.Name = true, set.Namespace, set.Name
	var findings []Finding
	for _, s := range set.Status.Shards {
		row, found := o.describeShard(s, m.Time)
		m.Shards, findings = append(m.Shards, row), append(findings, found...)
	}
	var seenAt time.Time
	if len(o.shards) > 0 {
		seenAt = operatorSeenAt(&o.shards[0])
	}
	m.conclude(set.Status.Phase, slices.Concat(o.diagnoseControl(seenAt, m.Time), findings), set.Status.Conditions)
}

func (o *observations) describeShard(s v1alpha1.ShardStatus, now time.Time) (Shard, []Finding) {
	row := Shard{Name: s.Name, Phase: "Missing", Health: "Missing", Move: describeMove(o.set.Status.Move, s.Name)}
	if owned, err := slots.ParseSet(s.Slots); err == nil {
		row.Slots = owned.Len()
	}
	if u := s.Usage; u != nil {
		row.Keys, row.UsedBytes, row.MaxBytes = &u.Keys, &u.UsedBytes, u.MaxBytes
	}
	c := o.shard(s.Name)
	if c == nil {
		return row, nil
	}
	row.Phase, row.Primary = string(c.Status.Phase), c.Status.Primary
	row.Ready, row.Instances = c.Status.ReadyInstances, c.Spec.Instances
	findings := []Finding{{"NotAsked", Unconfirmed, "not all shards are asked",
		fmt.Sprintf("The overview asks only the first %d shards. Open another shard to see how its clients fare.", mostShards)}}
	if watched := o.watched[s.Name]; watched != nil {
		findings = watched.diagnose(describeInstances(watched, now), now)
		if usage := usageOf(watched.instances[watched.primary(now)], now); usage != nil {
			row.Usage = *usage
		}
	}
	row.Health, _ = judge(c.Status.Phase, findings)
	if row.Slots == 0 && row.Move == "" { // no client is sent there, as while a new shard starts
		return row, nil
	}
	for i, finding := range findings {
		if finding.Health != Unconfirmed {
			findings[i].Impact += " in " + s.Name
		}
	}
	return row, findings
}

// shard is nil if its cluster does not exist.
func (o *observations) shard(name string) *v1alpha1.LockstepCluster {
	if i := slices.IndexFunc(o.shards, func(c v1alpha1.LockstepCluster) bool { return c.Name == name }); i >= 0 {
		return &o.shards[i]
	}
	return nil
}

func describeMove(move *v1alpha1.SlotMove, shard string) string {
	switch {
	case move == nil:
	case move.From == shard && move.TotalKeys > 0:
		return fmt.Sprintf("to %s, %s", move.To, display.Percent(min(1, float64(move.SentKeys)/float64(move.TotalKeys))))
	case move.From == shard:
		return "to " + move.To
	case move.To == shard:
		return "from " + move.From
	}
	return ""
}
