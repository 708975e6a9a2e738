package store

// A cut keeps the spaces of databases that are cleared before it has walked them. Nobody counts the
// bytes of each space, so such a one takes a share of all bytes, by samples. Everything else that has
// bytes must take its share too, also what Step is about to free: a share that is too large lets the data
// exceed maxmemory until the cut ends. The share is exact when nothing else has any.

const (
	// mostSamples is how many samples all spaces share, and how many the orphans get: about half a millisecond's worth.
	mostSamples = 4096
	// spaceSamples is how many of them one space gets at most. It gets at least one.
	spaceSamples = 64
)

// detach keeps spaces that no database refers to any more. It takes a time proportional to the number of
// databases, however many of them it is given.
func (c *Cut) detach(spaces []*space) {
	k := c.ks
	others := append(k.appendFilled(nil), k.doomed...)
	samples := min(max(1, mostSamples/(len(spaces)+len(others))), spaceSamples)
	all, weights := k.arena.objects.weighOrphans(), make([]float64, len(spaces))
	for _, s := range others {
		all += s.weigh(samples)
	}
	for i, s := range spaces {
		weights[i] = s.weigh(samples)
		all += weights[i]
	}
	entries := k.Entries() - k.Withheld()
	for _, s := range c.spaces {
		if s.cut.detached {
			entries += s.tableBytes() // Withheld has them, and Entries has not
		}
	}
	for i, s := range spaces {
		s.cut.detached = true
		s.cut.bytes = s.tableBytes() + int(float64(max(0, entries))*weights[i]/max(1, all))
		c.cleared += s.cut.bytes
	}
}

func (s *space) tableBytes() int {
	stats := s.stats()
	return stats.Table + stats.Index
}

// weigh estimates how many bytes the entries of a space take. Those of the first buckets are as good a
// sample as any. Random ones could take seconds to find in a table that a load has only begun to fill.
func (s *space) weigh(samples int) float64 {
	const bucketsPerSample = 16 // any other table has at least mergeBelow entries to a bucket, on average
	sum, seen := 0, 0
	for i := uint64(0); seen < samples && i < min(s.table.buckets, uint64(samples*bucketsPerSample)); i++ {
		s.table.visit(i, func(h handle) {
			if seen < samples {
				sum, seen = sum+Entry{s.ks.arena, h}.Size(), seen+1
			}
		})
	}
	return float64(sum) / float64(max(1, seen)) * float64(s.table.count)
}

// weighOrphans estimates how many bytes the objects take that Step has yet to release.
func (o *objects) weighOrphans() float64 {
	sum, stride := 0, 1+len(o.orphans)/mostSamples
	for i := 0; i < len(o.orphans); i += stride {
		sum += o.byNumber[o.orphans[i]].Size()
	}
	return float64(sum) * float64(stride)
}
