// Package compat holds the present code to what was released.
//
// The data that each release has written is in testdata, whose README lists it. The tests named TestStored open that
// data with the present code, and build no release.
//
// The other tests build the last release from the history, and ask the release itself, so no list has to be kept up to
// date. They compare flags, directives, commands, fields of the CRDs, chart values, metrics, annotations and routes, and
// run links and moves of slots between the two versions. `make test-compat` runs both kinds.
package compat
