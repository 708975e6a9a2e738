#!/usr/bin/env bash
# ACL SAVE can write a file that the same server refuses to load.
#
# Software  Valkey 9.1.2. Redis 7.0.15 and 8.6.3 describe such a user in the same way.
# Expected  A user who has been allowed to read all keys (%R~*), later to write them (%W~*), and who got a
#           narrower pattern in between, is saved so that it can be loaded.
# Seen      The two rules are saved as ~*, which the loader takes for "all keys". It allows no pattern
#           behind that, and refuses the whole file.
#
# Lockstep writes %RW~* there, which Valkey loads as well.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey91 9.1.2
touch "$work/users"
start server --aclfile "$work/users"

for rule in '%R~*' '%W~cache:*' '%W~*'; do
	[[ $(ask server ACL SETUSER app "$rule") == OK ]] || changed "$rule is refused"
done
ask server ACL SAVE >/dev/null
saved=$(grep '^user app' "$work/users")
loaded=$(ask server ACL LOAD)
printf 'saved: %s\nACL LOAD: %s\n' "$saved" "$loaded"
[[ $saved == *' ~* %W~cache:* '* && $loaded == *'Adding a pattern after the * pattern'* ]] || changed

sed -i '/^user app/s/ ~\* / %RW~* /' "$work/users"
[[ $(ask server ACL LOAD) == OK ]] || changed '%RW~* is refused, too'
