package kubelet

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// RunDeployments keeps pods for them until the context ends. A new template replaces all pods at once.
func (k *Kubelet) RunDeployments(ctx context.Context) {
	for pause(ctx, syncPeriod/2) {
		if err := k.syncDeployments(ctx); err != nil && ctx.Err() == nil {
			k.Logf("deployments: %v", err)
		}
	}
}

func (k *Kubelet) syncDeployments(ctx context.Context) (err error) {
	var deployments appsv1.DeploymentList
	var pods corev1.PodList
	kube, in := k.API.Client, client.InNamespace(k.Namespace)
	if err := errors.Join(kube.List(ctx, &deployments, in), kube.List(ctx, &pods, in, client.HasLabels{appsv1.DefaultDeploymentUniqueLabelKey})); err != nil {
		return err
	}
	surplus := map[client.ObjectKey]*corev1.Pod{}
	for _, pod := range pods.Items {
		surplus[client.ObjectKeyFromObject(&pod)] = &pod
	}
	for _, d := range deployments.Items {
		var ready int32
		for i := range *d.Spec.Replicas {
			want := replica(&d, i)
			key := client.ObjectKeyFromObject(want)
			if pod := surplus[key]; pod == nil {
				err = errors.Join(err, kube.Create(ctx, want))
			} else if s := pod.Status.ContainerStatuses; len(s) > 0 && s[0].Ready {
				ready++
			}
			delete(surplus, key)
		}
		if d.Status.ObservedGeneration != d.Generation || d.Status.ReadyReplicas != ready {
			d.Status = appsv1.DeploymentStatus{
				ObservedGeneration: d.Generation, Replicas: *d.Spec.Replicas, UpdatedReplicas: *d.Spec.Replicas, ReadyReplicas: ready, AvailableReplicas: ready,
			}
			if ready == *d.Spec.Replicas { // helm --wait asks for both
				d.Status.Conditions = []appsv1.DeploymentCondition{
					{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue},
					{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
				}
			}
			err = errors.Join(err, kube.Status().Update(ctx, &d))
		}
	}
	for _, pod := range surplus {
		err = errors.Join(err, client.IgnoreNotFound(kube.Delete(ctx, pod)))
	}
	return err
}

func replica(d *appsv1.Deployment, i int32) *corev1.Pod {
	template := d.Spec.Template.DeepCopy()
	hash := fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(template.String())))
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name = d.Namespace, fmt.Sprintf("%s-%s-%d", d.Name, hash, i)
	metav1.SetMetaDataLabel(&pod.ObjectMeta, appsv1.DefaultDeploymentUniqueLabelKey, hash)
	return pod
}
