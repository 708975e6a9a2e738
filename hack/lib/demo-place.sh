# shellcheck shell=bash
# Where the demonstration takes place. The story (demo-story.sh) asks for:
#   place_up        a cluster with the operator in it
#   place_client    sets CLI, a redis-cli, and makes a place where it runs and reaches the cluster's services
#   client COMMAND  runs a command there
#   place_kill POD  ends the server's process in the pod; sets KILLED_AT
#                   (microseconds since 1970), KILLED_HOW, and KILLED_AT_ONCE to
#                   "yes" when it took no write after that
#   place_down      removes what place_up made

# On the demonstration's namespace: the operator came with it, and goes with it.
readonly OPERATOR_MARK=lockstep.dev/demo-installed-operator

# With fewer garbage collections the compiler is faster, and takes more memory.
readonly COMPILER_GOGC=${GOGC:-400}

case $CLUSTER in
local) source hack/lib/local.sh ;;
embedded) source hack/lib/embedded.sh ;;
current | kind) source hack/lib/elsewhere.sh ;;
*) fail "CLUSTER=$CLUSTER: it is local, embedded, current or kind" ;;
esac

on_this_machine() { [[ $CLUSTER == local || $CLUSTER == embedded ]]; }

# build_programs PACKAGE... puts them into DEMO_PROGRAMS. With the server's profile, the standard library would be compiled twice.
# The tag leaves out the SDKs of Google and Azure.
build_programs() {
	say "building ${*##*/}"
	GOGC=$COMPILER_GOGC with_progress dist/demo-build.log compile_programs -pgo=off -buildvcs=false -tags s3only "$@" ||
		fail "the build failed; all of its output is in dist/demo-build.log"
}

# compile_programs FLAG... PACKAGE... first tells with_progress how many packages Go's cache lacks.
compile_programs() {
	local stale
	stale=$(go list -deps -f '{{if .Stale}}.{{end}}' "$@" | wc -l) || return
	echo "to compile: $((stale))"
	go build -v -ldflags '-s -w' -o "$DEMO_PROGRAMS/" "$@"
}

place_up() {
	case $CLUSTER in
	embedded) embedded_up ;;
	local)
		local_exists || name_other_places
		"$CLUSTER_TOOL" up
		GOGC=$COMPILER_GOGC build_image
		local_load_image
		build_programs ./hack/demo-client ./cmd/kubectl-lockstep
		;;
	kind)
		use_kind
		GOGC=$COMPILER_GOGC build_image
		say "loading the image onto the nodes"
		kind load image-archive "$ARCHIVE" --name "$KIND_NAME"
		build_programs ./cmd/kubectl-lockstep
		;;
	current)
		use_current
		build_programs ./cmd/kubectl-lockstep
		if operator_is_installed && [[ $(operator_mark) != yes ]]; then
			say "an operator is installed in $OPERATOR_NAMESPACE, so that one is used"
			make_namespace no
			return
		fi
		[[ -n ${IMAGE:-} ]] || fail "CLUSTER=current takes IMAGE=NAME:TAG, an image of lockstep that the cluster's nodes can pull: 'make push REGISTRY=HOST/PATH' makes one"
		;;
	esac
	make_namespace yes
	if [[ $CLUSTER == current ]]; then
		install_operator
	else
		install_operator --set-string routingDelay=3s # the Services of a throwaway Kubernetes are quick
	fi
}

# name_other_places names the Kubernetes that may be here already, with the command
# that uses it. The demonstration never does so unasked: it kills processes.
name_other_places() {
	local context missing=
	if command -v docker >/dev/null; then
		command -v kind >/dev/null || missing=" (once kind is installed)"
		say "Docker is installed: 'make demo CLUSTER=kind' uses it$missing instead of making a local cluster"
	fi
	context=$(kubectl config current-context 2>/dev/null) || return 0
	say "kubectl knows the cluster '$context': 'make demo CLUSTER=current IMAGE=NAME:TAG' uses that one instead"
}

operator_mark() {
	kube get namespace "$NAMESPACE" --ignore-not-found \
		--output "go-template={{index .metadata.annotations \"$OPERATOR_MARK\"}}" 2>/dev/null || true
}

make_namespace() {
	in_cluster kubectl apply -f - >/dev/null <<-YAML
		apiVersion: v1
		kind: Namespace
		metadata:
		  name: $NAMESPACE
		  annotations: {$OPERATOR_MARK: "$1"}
	YAML
}

place_client() {
	CLI=redis-cli
	if on_this_machine; then
		CLI=$DEMO_PROGRAMS/demo-client
		REDISCLI_AUTH=$(kube get secret "$NAME-app" --output 'go-template={{.data.password | base64decode}}')
		return
	fi
	say "starting a pod of $REDIS_IMAGE, for redis-cli"
	kube apply -f - >/dev/null <<-YAML
		apiVersion: v1
		kind: Pod
		metadata:
		  name: client
		spec:
		  terminationGracePeriodSeconds: 0
		  automountServiceAccountToken: false
		  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
		  containers:
		  - name: client
		    image: $REDIS_IMAGE
		    command: [sleep, infinity]
		    env: [{name: REDISCLI_AUTH, valueFrom: {secretKeyRef: {name: $NAME-app, key: password, optional: true}}}]
		    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
	YAML
	kube wait --for=condition=Ready pod/client --timeout 180s >/dev/null ||
		fail "the pod 'client' with redis-cli did not start: see 'kubectl --namespace $NAMESPACE describe pod client'; REDIS_IMAGE names another image"
}

client() {
	if on_this_machine; then
		in_cluster env "REDISCLI_AUTH=$REDISCLI_AUTH" "$@"
	else
		kube exec --stdin client -- "$@"
	fi
}

# cli HOST [COMMAND...] sends the command, or else each line of its input.
cli() { client "$CLI" -h "$@"; }

# server_process POD UID prints its process ID on this machine.
server_process() {
	if [[ $CLUSTER == local ]]; then
		local_process "$2" lockstep-server
	else
		kube get pod "$1" --output 'jsonpath={.status.containerStatuses[?(@.state.running)].containerID}' | grep -oE '[0-9]+$'
	fi
}

place_kill() {
	local uid node
	uid=$(kube get pod "$1" --output 'jsonpath={.metadata.uid}')
	node=$(kube get pod "$1" --output 'jsonpath={.spec.nodeName}')
	KILLED_AT_ONCE=yes
	if on_this_machine; then
		local process
		process=$(server_process "$1" "$uid") || fail "pod $1 has no process lockstep-server on this machine"
		KILLED_HOW="process $process of $1 on node $node killed with SIGKILL"
		KILLED_AT=${EPOCHREALTIME/[.,]/}
		kill -9 "$process"
	elif kill_from_node "$uid" "$node"; then
		KILLED_HOW="server process of $1 on node $node killed with SIGKILL, by a pod on that node"
	else
		# The image holds nothing to send a signal with, and a process can't
		# kill the first one of its own namespace anyhow.
		say "a pod may not reach the node's processes here, so the primary's pod is deleted instead, without grace"
		KILLED_HOW="pod $1 on node $node deleted without grace"
		KILLED_AT_ONCE=no
		KILLED_AT=${EPOCHREALTIME/[.,]/}
		kube delete pod "$1" --grace-period 0 --force >/dev/null 2>&1
	fi
}

# kill_from_node POD-UID NODE runs a pod that sees the node's processes and kills
# the one that is meant. It fails where such pods are not allowed.
kill_from_node() {
	kube delete pod killer --ignore-not-found --wait >/dev/null
	# shellcheck disable=SC2016 # the pod's shell expands it
	local script='for file in $(grep -lE "$0" /proc/[0-9]*/cgroup 2>/dev/null); do
		process=$(dirname "$file")
		[ "$(cat "$process/comm")" = lockstep-server ] || continue
		at=$EPOCHREALTIME
		kill -9 "${process#/proc/}" && echo "$at" && exit 0
	done
	exit 1'
	kube apply -f - >/dev/null 2>&1 <<-YAML || return 1
		apiVersion: v1
		kind: Pod
		metadata:
		  name: killer
		spec:
		  nodeName: $2
		  hostPID: true
		  restartPolicy: Never
		  terminationGracePeriodSeconds: 0
		  automountServiceAccountToken: false
		  containers:
		  - name: killer
		    image: $REDIS_IMAGE
		    command: [bash, -c, $(to_json "$script"), "$1|${1//-/_}"]
		    securityContext: {runAsUser: 0, capabilities: {add: [KILL, SYS_PTRACE]}}
	YAML
	kube wait --for=jsonpath='{.status.phase}'=Succeeded pod/killer --timeout 60s >/dev/null 2>&1 || return 1
	KILLED_AT=$(kube logs killer | tr -d .,)
	kube delete pod killer --wait=false >/dev/null
}

# to_json TEXT prints it as a JSON string.
to_json() {
	local text=$1
	text=${text//\\/\\\\}
	text=${text//\"/\\\"}
	text=${text//$'\n'/\\n}
	printf '"%s"' "${text//$'\t'/ }"
}

place_down() {
	case $CLUSTER in
	embedded)
		embedded_down
		return
		;;
	local)
		"$CLUSTER_TOOL" down
		return
		;;
	kind)
		need_program kind
		kind delete cluster --name "$KIND_NAME"
		rm -f "$KIND_KUBECONFIG"
		return
		;;
	esac
	use_current
	local mark
	mark=$(operator_mark)
	say "removing the namespace $NAMESPACE with the cluster in it"
	# The cluster before its namespace, while the operator can still see to it.
	kube delete lockstepcluster "$NAME" --ignore-not-found --timeout 120s >/dev/null 2>&1 || true
	in_cluster kubectl delete namespace "$NAMESPACE" --ignore-not-found >/dev/null
	[[ $mark == yes ]] && operator_is_installed || return 0
	uninstall_operator
	# The chart leaves the definition in place, for the clusters that there may be.
	[[ -n $(in_cluster kubectl get lockstepclusters,lockstepshardsets --all-namespaces --output name || echo unknown) ]] ||
		in_cluster kubectl delete customresourcedefinition {lockstepclusters,lockstepshardsets,lockstepbackups}.lockstep.dev >/dev/null
}
