package store

// Beside returns databases that nobody sees yet, as many as the Keyspace has: for a data set that
// is to take the place of the present one when it is complete. Cuts leave them out, and Added is
// not called for their keys.
func (k *Keyspace) Beside() []*DB {
	if k.beside == nil {
		for i := range k.dbs {
			k.beside = append(k.beside, &DB{ks: k, id: i, space: k.newSpace(i)})
		}
	}
	return k.beside
}

// TakeBeside replaces the contents of all databases by those of Beside, which then has none. Memory
// is given back as after FlushAll.
func (k *Keyspace) TakeBeside() {
	k.replaced(k.dbs...)
	old := make([]*space, len(k.dbs))
	for i, db := range k.Beside() {
		old[i], k.dbs[i].space = k.dbs[i].space, db.space
	}
	k.beside = nil
	k.discard(old...)
}

// DropBeside removes what Beside has got.
func (k *Keyspace) DropBeside() {
	for _, db := range k.beside {
		k.discard(db.space)
	}
	k.beside = nil
}
