# shellcheck shell=bash
# A minimal Debian 13 in the user's cache, for tests that need a machine of their own. Needs say.sh and root.

# debian_root PACKAGE... prints the folder of one that has these packages too.
debian_root() {
	local IFS=, place
	place=${XDG_CACHE_HOME:-$HOME/.cache}/lockstep/debian-13-$(cksum <<<"$*" | cut -d ' ' -f 1)
	if [[ ! -d $place ]]; then
		hack/install-packages debootstrap || return
		say "making a Debian 13 in $place"
		rm -rf --one-file-system "$place.new"
		mkdir -p "$place.new"
		# In a mount namespace, so that an interruption leaves nothing mounted.
		unshare --mount debootstrap --force-check-gpg --variant=minbase --include="$*" trixie "$place.new" >"$place.log" 2>&1 ||
			fail "debootstrap failed; its output is in $place.log"
		mv "$place.new" "$place"
	fi
	echo "$place"
}
