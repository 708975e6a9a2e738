# Prints the targets that have a `## comment`, under the `##@ heading` above each. Equal headings of several files are merged.
# With -v only=HEADING, it prints that group alone.
BEGIN {
	FS = ":.*## "
	count = split("Every day|Build, install and release|Generators and tools|Stages of CI, some of which need root|" \
		"Long runs that need no root|Long runs that need root|Long runs that need a Docker engine|" \
		"Parts of long runs|Benchmarks, which need an idle machine", order, "|")
	for (i = 1; i <= count; i++) known[order[i]] = 1
	format = "  make %-" (only ? 11 : 25) "s %s\n"
}
FNR == 1 { heading = "Other" }
/^##@ / { heading = substr($0, 5) }
/^[a-z0-9-]+:.*## / {
	if (!known[heading]++) order[++count] = heading
	lines[heading] = lines[heading] sprintf(format, $1, $2)
}
END {
	for (i = 1; i <= count; i++) if (!only || order[i] == only) printf "%s\n%s\n", order[i], lines[order[i]]
}
