package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// survey finds the nodes to which the replicas of one cluster could move.
type survey struct {
	*scope.Scope
	objects objects
	reaches pods.Reaches
}

func surveyOf(p *pass) survey { return survey{p.Scope, p.objects, p.memory.reaches} }

// vacancies is decide.Observation.Vacancies. It reads only caches, and leaves out a replica until learnReaches has read its volume.
func (s survey) vacancies(ctx context.Context, obs decide.Observation) (map[string][]decide.Vacancy, error) {
	crowded := decide.CrowdedReplicas(s.Cluster, obs, s.Now())
	if len(crowded) == 0 {
		return nil, nil
	}
	nodes := &corev1.NodeList{}
	if err := s.Client.List(ctx, nodes, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list nodes: %w", err)
	}
	vacancies := map[string][]decide.Vacancy{}
	for _, name := range crowded {
		reach, isKnown := s.reaches[s.volumeOf(name)]
		if pod := s.objects.pods[name]; pod != nil && (isKnown || s.Cluster.Spec.Storage.Ephemeral) {
			vacancies[name] = pods.Vacancies(s.Cluster, pod, reach, nodes.Items)
		}
	}
	return vacancies, nil
}

// learnReaches reads where the volumes of the replicas that should move can be attached, and calls learned if that is news.
func (s survey) learnReaches(ctx context.Context, learned func()) error {
	var volumes []string
	for _, name := range decide.CrowdedReplicas(s.Cluster, s.Obs, s.Now()) {
		if volume := s.volumeOf(name); volume != "" {
			volumes = append(volumes, volume)
		}
	}
	known := len(s.reaches)
	err := s.reaches.Learn(ctx, s.Live, volumes)
	if len(s.reaches) > known {
		learned()
	}
	return err
}

// volumeOf names an instance's persistent volume; empty when there is none.
func (s survey) volumeOf(instance string) string {
	if claim := s.objects.claims[instance].Claim; claim != nil {
		return claim.Spec.VolumeName
	}
	return ""
}
