package desired

// The operator's permissions, beside the builders of the objects that they are for.
// The roles in config/rbac and in the chart are generated from here.
//
// Secrets are read by name and never listed: the operator sees only those whose
// names it made itself, and those that a spec names for passwords. It deletes only
// what it can make again, apart from the ephemeral data of pods.
//
// The only clusters that it creates and deletes are shards.
//
// The operator deletes a volume claim only to give a replica another one or with a shard, and never a service,
// service account, secret or disruption budget. It has the verb for those because
// the admission plugin OwnerReferencesPermissionEnforcement,
// which OpenShift turns on, lets only those change an object's owners who may delete it.
//
// OpenShift lets only those lead a Service to a pod by themselves who have the permission for
// endpointslices/restricted; elsewhere it means nothing.
//
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepclusters,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepshardsets,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepshardsets/status;lockstepshardsets/finalizers,verbs=update
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepclusters/status,verbs=update
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepclusters/finalizers,verbs=update
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepbackups,verbs=get;list;watch
// +kubebuilder:rbac:groups=lockstep.dev,resources=lockstepbackups/status,verbs=update
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=pods/resize,verbs=patch
// +kubebuilder:rbac:groups=storage.k8s.io,resources=storageclasses,verbs=get
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=list
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;create;update;patch;delete
// +kubebuilder:rbac:groups="",resources=resourcequotas,verbs=list
// +kubebuilder:rbac:groups="",resources=services,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;create;update;delete
// +kubebuilder:rbac:groups="",resources=nodes,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=endpoints,verbs=delete
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices/restricted,verbs=create
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="";events.k8s.io,resources=events,verbs=create;patch
// +kubebuilder:rbac:groups="";events.k8s.io,namespace=lockstep-system,resources=events,verbs=create;patch
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=lockstep-system,resources=leases,verbs=get;create;update
