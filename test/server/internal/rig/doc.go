// Package rig has what the tests of several subjects share: a replica and a primary that a test plays by hand,
// scripted clients, and data of all types.
package rig
