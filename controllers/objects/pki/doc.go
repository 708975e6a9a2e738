// Package pki makes the certificates of one cluster: an authority of its own, a
// certificate for all its instances, and one for the operator. With them, an
// instance obeys only this operator, and the operator talks only to this cluster's
// instances.
//
// Renew does all of it: it takes the present certificates and the time, and returns
// the certificates that there should be. Every reconcile calls it, and it changes
// nothing until something is due. It spreads the change of an authority over a day,
// so that each side always accepts the certificate of the other.
//
// The package knows neither Kubernetes' API nor where its certificates are stored.
// Only Material.Authority holds the authority's key, which must not reach a pod.
//
// The instance API has to work in every Kubernetes from the first minute, so these certificates do not come from cert-manager.
// The instances' certificate names the cluster, because the addresses of pods change.
package pki
