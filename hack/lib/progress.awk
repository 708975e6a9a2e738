# Sums up the output of `go build -v`, which names each package as it begins to compile it.
# A line "to compile: N" may precede it.
/^go: downloading / { modules++; next }
/^to compile: / { total = $3; next }
{ packages++ }
END {
	if (!packages) print modules ? "downloading Go modules: " modules " so far" : "checking what has to be compiled"
	else if (!total) print "compiling: package " packages
	else if (packages < total) print "compiling: package " packages " of " total
	else print "linking and packing"
}
