#!/usr/bin/env bash
# Over TLS the servers' own benchmark reports 40 ms for a SET of 20 kB, and less than 1 ms for one of 16 kB.
#
# Software  Valkey 9.1.2 and Redis 8.6.3, each with its own benchmark program, on Linux.
# Expected  A value that is a quarter larger takes about a quarter longer.
# Seen      The median goes from less than a millisecond to more than 40. A TLS record holds 16 KiB, so the
#           larger request is written in two parts. The benchmark does not set TCP_NODELAY on the connections that it
#           measures with, and its kernel holds the second part until the first is acknowledged. The server's kernel
#           delays that for a reply. Without TLS the request is one write, and there is no such step.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

# median BYTES OPTION... prints how many whole milliseconds a SET takes.
median() {
	timeout 60 "$programs/$kind-benchmark" "${@:2}" -t set -d "$1" -c 1 -n 100 --csv | awk -F '"' '$2 == "SET" { print int($10) }'
}

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout "$work/key" -out "$work/certificate" 2>/dev/null
port=27640
for peer in "valkey91 9.1.2" "redis86 8.6.3"; do
	install "${peer% *}" "${peer#* }"
	start "$kind" --bind 127.0.0.1 --port $((port += 2)) --tls-port $((port + 1)) --tls-auth-clients no \
		--tls-cert-file "$work/certificate" --tls-key-file "$work/key"
	encrypted=(-p $((port + 1)) --tls --cacert "$work/certificate")
	one=$(median 16000 "${encrypted[@]}")
	two=$(median 20000 "${encrypted[@]}")
	plain=$(median 20000 -p "$port")
	echo "over TLS 16,000 bytes take $one ms and 20,000 take $two ms; without it 20,000 take $plain ms"
	((one < 10 && two >= 39 && plain < 10)) || changed
done
