package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// kind is what a name says about its resource, as in lsc/demo.
type kind int

const (
	eitherKind kind = iota
	singleCluster
	shardSet
)

// splitKind accepts the spellings of kubectl get.
func splitKind(argument string) (_ kind, name string, _ error) {
	resource, name, found := strings.Cut(argument, "/")
	if !found {
		return eitherKind, argument, nil
	}
	switch strings.TrimSuffix(strings.ToLower(resource), "."+v1alpha1.GroupVersion.Group) {
	case "lsc", "lockstepcluster", "lockstepclusters":
		return singleCluster, name, nil
	case "lss", "lockstepshardset", "lockstepshardsets":
		return shardSet, name, nil
	}
	return eitherKind, "", fmt.Errorf("%q is not understood: want NAME, lsc/NAME or lss/NAME, and -n for the namespace", argument)
}

// existingNames is the end of an error about a wrong name: the clusters and sets of the namespace, or else those of all namespaces.
// It is empty if there are none, or the user may not list them.
func (p *plugin) existingNames(ctx context.Context) string {
	const most = 10
	for _, namespace := range []string{p.namespace, ""} {
		list := &v1alpha1.LockstepClusterList{}
		if p.client.List(ctx, list, client.InNamespace(namespace), client.Limit(500)) != nil || len(list.Items) == 0 {
			continue
		}
		var names []string
		for _, c := range list.Items {
			name := cmp.Or(c.ShardSet(), c.Name)
			if namespace == "" {
				name += " -n " + c.Namespace
			}
			names = append(names, name)
		}
		slices.Sort(names)
		if names = slices.Compact(names); len(names) > most {
			names = append(names[:most], "…")
		}
		return "; these exist: " + strings.Join(names, ", ")
	}
	return ""
}
