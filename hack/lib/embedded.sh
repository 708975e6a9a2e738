# shellcheck shell=bash
# The embedded Kubernetes of hack/embedded. Needs say.sh, NAMESPACE, NAME and DEMO_PROGRAMS.

readonly EMBEDDED=$PWD/dist/embedded

in_cluster() {
	KUBECONFIG=$EMBEDDED/kubeconfig KUBECACHEDIR=$EMBEDDED/kubectl-cache PATH=$DEMO_PROGRAMS:$PATH "$@"
}

# The program holds a lock on its directory for as long as it runs.
embedded_runs() { [[ -d $EMBEDDED ]] && ! flock --nonblock "$EMBEDDED" true; }

# embedded_up starts it unless it runs, and sets IMAGE and SERVICE.
embedded_up() {
	local assets
	say "etcd, kube-apiserver, the operator and the servers are real; the nodes are simulated, and pods are processes on loopback"
	assets=$(hack/cluster/cluster envtest-assets)
	GOFLAGS="${GOFLAGS:-} $(hack/quick-goflags)" build_programs ./cmd/lockstep-{server,operator,archiver} ./cmd/kubectl-lockstep ./hack/{embedded,demo-client,demo-store}
	ln -sf "$assets"/{kubectl,helm} "$DEMO_PROGRAMS/"
	# Pods have a directory of their own, so that their stand-ins do not hide the real programs in the user's PATH.
	rm -f "$DEMO_PROGRAMS"/{redis-cli,rclone}
	mkdir -p "$DEMO_PROGRAMS/pods"
	ln -sf ../lockstep-{server,operator,archiver} ../demo-{client,store} "$DEMO_PROGRAMS/pods/"
	ln -sf ../demo-client "$DEMO_PROGRAMS/pods/redis-cli" # as for helm test
	ln -sf ../demo-store "$DEMO_PROGRAMS/pods/rclone"
	# There is no image, but a new name makes the operator replace the pods after a change of the code.
	IMAGE=localhost/lockstep:$(cat "$DEMO_PROGRAMS"/lockstep-{server,operator} | cksum | cut -d ' ' -f 1)
	embedded_runs || embedded_start "$assets"
	until [[ -s $EMBEDDED/host ]]; do # the program has a time limit of its own
		embedded_runs || fail "the embedded Kubernetes did not start: $(tail -n 15 "$EMBEDDED/log")"
		sleep 0.2
	done
	SERVICE=$(<"$EMBEDDED/host")
}

embedded_start() {
	say "starting etcd and kube-apiserver"
	rm -rf "$EMBEDDED"
	install -d -m 700 "$EMBEDDED"
	{
		flock 9
		KUBEBUILDER_ASSETS=$1 TMPDIR=$EMBEDDED setsid "$DEMO_PROGRAMS/embedded" -dir "$EMBEDDED" -programs "$DEMO_PROGRAMS/pods" \
			-namespace "$NAMESPACE" -service "$NAME-rw" </dev/null >"$EMBEDDED/log" 2>&1 &
	} 9<"$EMBEDDED"
}

embedded_down() {
	wait_for 120 "the embedded Kubernetes to stop" embedded_stops
	rm -rf "$EMBEDDED"
	say "the embedded Kubernetes is gone"
}

embedded_stops() { rm -f "$EMBEDDED/host" && ! embedded_runs; }
