# shellcheck shell=bash
# Gets Kubernetes, etcd and Helm from conda-forge, which is often mirrored where
# the release sites are blocked. They are most of what would have to be compiled.

readonly CONDA_PACKAGES=(kubernetes-{server,node,client}"=1.34" "kubernetes-helm=4" etcd)

# conda_build prints the folder of the build that has these packages.
conda_build() { echo "$CACHE/$(build_hash)-conda-$(sha256sum <<<"${CONDA_PACKAGES[*]}" | cut -c 1-8)"; }

# install_from_conda FOLDER fills FOLDER/programs. When it fails it leaves the folder
# empty for the next source, unless conda-forge was insisted on.
install_from_conda() {
	local log=$CACHE/conda.log problem
	[[ $CLUSTER_PROGRAMS == any || $CLUSTER_PROGRAMS == conda ]] || return 1
	if command -v micromamba >/dev/null; then
		say "installing Kubernetes, etcd and Helm from conda-forge (about a minute)"
		link_conda_programs "$1" >"$log" 2>&1 && return
		rm -rf "${1:?}"/{conda,packages,programs}
		problem="micromamba could not install ${CONDA_PACKAGES[*]}; its output is in $log"
	else
		problem="micromamba, which would get Kubernetes from conda-forge, is not on the PATH"
	fi
	[[ $CLUSTER_PROGRAMS == any ]] || fail "$problem"
	say "$problem"
	return 1
}

link_conda_programs() {
	local name
	micromamba create --yes --root-prefix "$1/packages" --prefix "$1/conda" --channel conda-forge "${CONDA_PACKAGES[@]}" || return
	rm -rf "$1/packages"
	mkdir "$1/programs"
	# Relative links, since the folder is renamed when it is complete.
	for name in "${KUBERNETES_PROGRAMS[@]}" etcd helm; do
		ls "$1/conda/bin/$name" && ln -s "../conda/bin/$name" "$1/programs/" || return
	done
}
