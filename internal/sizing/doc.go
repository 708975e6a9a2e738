// Package sizing decides how much memory and disk the instances of a cluster get. With a ceiling, memory grows ahead of
// the data. With or without one, a lower limit that the data does not fit is held back.
//
// Decide is a pure function of the spec, the stored status.size and an observation. The package has no clock, no client
// and no state, and knows neither pods nor claims: package growth translates those, and carries the decision out.
//
//	observation.go  what one decision may look at
//	decide.go       the decision, and why growth cannot go on
//	hold.go         a limit that the data does not fit
//	grow.go         the target, and how much of it the instances have reached
//	outage.go       the one instance that has to stop in order to grow
//
// The invariants, each of which the simulation checks against a planted fault:
//
//  1. The target is stored before anything acts on it, and falls only when the spec changes.
//  2. maxmemory follows the reached limit. That rises only to what every instance in service has, in memory and on its
//     volume. The one exception is restored data, which is kept even on a volume that cannot grow.
//  3. Growth goes on while writes are refused, and without an instance that was already down. A pause stops it.
//  4. After a restore, no primary is chosen before growth has finished or failed.
//  5. At most one instance is out of service for growth, for some minutes, and only while the others make a quorum.
//  6. No limit is lowered below what the data is known to need.
package sizing
